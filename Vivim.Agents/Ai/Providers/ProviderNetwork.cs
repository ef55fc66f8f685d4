using System.Net;
using System.Net.Sockets;
using Vivim.Actors.Peers;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// The connections to providers and tool servers. An address is checked when it is dialled, so a name cannot resolve to a
/// private address later. The node follows no redirect, which would lead past that check.
/// It uses only the proxy that its operator has set.
/// </summary>
internal sealed class ProviderNetwork(ProviderProxy? proxy) : IDisposable
{
    private readonly HttpMessageInvoker anywhere = Create(proxy, _ => true);
    private readonly HttpMessageInvoker onlyPublic = Create(proxy, PublicNetwork.Contains);

    public HttpMessageInvoker To(bool allowsPrivateAddress) => allowsPrivateAddress ? anywhere : onlyPublic;

    public void Dispose()
    {
        anywhere.Dispose();
        onlyPublic.Dispose();
    }

    private static HttpMessageInvoker Create(ProviderProxy? proxy, Func<IPAddress, bool> isAllowed)
    {
        var direct = PublicNetwork.CreateHandler(isAllowed);
        return new(proxy is null ? direct : new ProxyChooser(proxy, isAllowed) { InnerHandler = direct });
    }

    /// <summary>
    /// Sends a request through the proxy unless its host is bypassed. The proxy resolves the name again, or alone if the
    /// node has no resolver. So only the proxy's own rules can keep a changing name from leading to a private address.
    /// </summary>
    private sealed class ProxyChooser(ProviderProxy proxy, Func<IPAddress, bool> isAllowed) : DelegatingHandler
    {
        private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

        private readonly HttpMessageInvoker proxied = new(PublicNetwork.CreateHandler(_ => true, proxy));

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var target = request.RequestUri!;
            if (proxy.IsBypassed(target)) return await base.SendAsync(request, cancellationToken);
            if (!(await TryResolve(target.IdnHost, cancellationToken)).All(isAllowed))
                throw ErrorReason.ProviderAddressForbidden.Because();
            return await proxied.SendAsync(request, cancellationToken);
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) proxied.Dispose();
            base.Dispose(disposing);
        }

        private static async Task<IPAddress[]> TryResolve(string host, CancellationToken cancellation)
        {
            // These names mean loopback everywhere (RFC 6761), so a slow lookup must not let them pass.
            if ($".{host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)) return [IPAddress.Loopback];
            try
            {
                return await Dns.GetHostAddressesAsync(host, cancellation).WaitAsync(LookupTimeout, cancellation);
            }
            catch (Exception e) when (e is SocketException or TimeoutException)
            {
                return [];
            }
        }
    }
}
