import module java.net.http;

/** Sends the requests of the arguments METHOD URL BODY..., and prints each status and answer. */
void main(String[] words) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
        for (int i = 0; i < words.length; i += 3) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(words[i + 1]))
                    .method(words[i], HttpRequest.BodyPublishers.ofString(words[i + 2]))
                    .build();
            HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
            IO.println(answer.statusCode() + " " + answer.body().strip());
        }
    }
}
