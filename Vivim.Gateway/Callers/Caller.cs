using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Gateway.Callers;

/// <summary>What a caller has proven of itself, from the least to the most.</summary>
internal enum CallerKind
{
    /// <summary>It has shown no valid token.</summary>
    Anonymous,

    /// <summary>Its token is by the signing key of a registered identity, or by a device that may use tokens.</summary>
    Person,

    /// <summary>Its token is by a browser's key that an operator has admitted to the called method.</summary>
    Admitted,

    /// <summary>Its token is by a key that may administer this node.</summary>
    Operator,
}

/// <summary>Who makes a call.</summary>
/// <param name="Did">A person's did:vivim, or the did:key of an operator or an admitted browser; null for an anonymous caller.</param>
internal sealed record Caller(CallerKind Kind, CallerAddress Address, Did? Did)
{
    /// <summary>The did:key of the token: a person's, or any in a call for <see cref="Audience.AnyKey"/>.</summary>
    public Did? Key { get; init; }

    /// <summary>The device that has signed a person's token, or null for the signing key.</summary>
    public Device? Device { get; init; }

    /// <summary>The address, by which turns and registrations are shared: many identities at one address get no more of them.</summary>
    public string Origin => Address.ToString();

    /// <summary>The DID, or else the address.</summary>
    public string Name => Did?.ToString() ?? Origin;
}

/// <summary>How a service learns who calls.</summary>
internal static class CallerOfCall
{
    /// <summary>The caller that <see cref="CallerGate"/> has let in.</summary>
    public static Caller Caller(this ServerCallContext context) => context.GetHttpContext().Features.GetRequiredFeature<Caller>();

    /// <summary>The person of a call whose <see cref="CallRight"/> lets in nobody else.</summary>
    public static Did Person(this ServerCallContext context) =>
        context.Caller().Did ?? throw new InvalidOperationException($"{context.Method} is open to visitors");
}
