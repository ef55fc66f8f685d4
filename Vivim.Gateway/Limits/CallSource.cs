using Microsoft.AspNetCore.Http.Features;

namespace Vivim.Gateway.Limits;

/// <summary>Where a call comes from. Behind a proxy, that is not where its connection comes from.</summary>
/// <param name="Address">What the limits charge for the call.</param>
/// <param name="IsForwarded">Whether a proxy seems to have passed it on, trusted or not.</param>
internal sealed record CallSource(CallerAddress Address, bool IsForwarded)
{
    /// <summary>Returns the source of a call.</summary>
    public static CallSource Of(HttpContext http) => http.Features.GetRequiredFeature<CallSource>();

    /// <summary>Whether a call has come on a trusted proxy's connection.</summary>
    public static bool IsFromProxy(HttpContext http) => http.Features.GetRequiredFeature<ConnectionPlace>().Address.IsProxy;

    /// <summary>Returns the address at whose pace the node reads a call.</summary>
    public static CallerAddress PayerOf(HttpContext http) =>
        IsFromProxy(http) ? Of(http).Address : http.Features.GetRequiredFeature<ConnectionPlace>().Address;
}
