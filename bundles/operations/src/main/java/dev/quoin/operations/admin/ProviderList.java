package dev.quoin.operations.admin;

import dev.quoin.api.providers.Provider;
import java.util.List;

/** What the admin service needs beside {@code Operations}, which third parties may implement. */
public interface ProviderList {
    List<Provider> providers();
}
