using System.Net;

namespace Vivim.Agents.Ai.Providers;

/// <summary>The operator's outbound proxy.</summary>
/// <param name="Bypassed">Hosts that the node dials itself. One that begins with a dot covers its subdomains.</param>
/// <param name="User">Empty if the proxy wants no login.</param>
internal sealed record ProviderProxy(Uri Address, IReadOnlyList<string> Bypassed, string User, string Password) : IWebProxy
{
    ICredentials? IWebProxy.Credentials
    {
        get => User.Length == 0 ? null : new NetworkCredential(User, Password);
        set => throw new NotSupportedException();
    }

    /// <summary>Leaves the password out.</summary>
    public override string ToString() => Address.AbsoluteUri;

    public Uri GetProxy(Uri destination) => Address;

    public bool IsBypassed(Uri host) => Bypassed.Any(name => name.StartsWith('.')
        ? host.IdnHost.EndsWith(name, StringComparison.OrdinalIgnoreCase)
        : host.IdnHost.Equals(name, StringComparison.OrdinalIgnoreCase));
}
