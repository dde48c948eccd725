<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="com.example.apikeys">
  <implementation class="com.example.apikeys.ApiKeys"/>
  <service>
    <provide interface="dev.quoin.api.authenticator.Authenticator"/>
  </service>
</scr:component>
