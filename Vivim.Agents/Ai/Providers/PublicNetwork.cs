using System.Net;

namespace Vivim.Agents.Ai.Providers;

/// <summary>Lends the guard of the providers' connections to other requests whose address a stranger has chosen.</summary>
public static class PublicNetwork
{
    /// <summary>
    /// Creates a handler that checks each address as it dials it, and follows no redirect. It uses no proxy, which would
    /// resolve the name again. A request for a private address fails with PROVIDER_ADDRESS_FORBIDDEN as its cause.
    /// </summary>
    public static HttpMessageHandler CreateHandler() => ProviderNetwork.CreatePublicHandler();

    /// <summary>Whether an address is one of the Internet, and not of a machine's or a site's own network.</summary>
    public static bool Contains(IPAddress address) => ProviderNetwork.IsPublic(address);
}
