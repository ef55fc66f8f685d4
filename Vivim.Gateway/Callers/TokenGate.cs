using System.Net;
using Vivim.Actors.Parts;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;

namespace Vivim.Gateway.Callers;

/// <summary>A call, before it is known whose it is.</summary>
/// <param name="Authorization">The metadata of that name; null where there is none.</param>
/// <param name="Remote">Where it comes from.</param>
/// <param name="Method">The full name of what is called.</param>
internal sealed record TokenCall(string? Authorization, IPAddress Remote, string Method);

/// <summary>
/// Checks tokens. The settings name the operators, and the node's own operator key counts too.
/// The gate checks every token, so a stranger's refused calls cannot shut out an operator at that address.
/// It logs each refusal while <see cref="RefusalLogBudget"/> has a line left.
/// </summary>
/// <remarks>The gate checks form, chain and time before the signature, and a valid token's signature only once.</remarks>
internal sealed class TokenGate(NodeSettings settings, TimeProvider clock, ILogger<TokenGate> log)
{
    private const string Scheme = "Bearer ";

    private readonly RefusalLogBudget budget = new();
    private readonly VerifiedTokens verified = new();
    private readonly NodeNames names = NodeNames.Of(settings);

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether the holder of a did:key may administer this node.</summary>
    public bool IsOperator(Did key, NetworkIdentity network) => key == network.Operator || settings.Operators.Contains(key);

    /// <summary>The did:key of a valid token for this node; null for any other. Nothing is logged: the call needs no token.</summary>
    public Did? HolderOf(string? authorization, NetworkIdentity network) =>
        TextOf(authorization) is { } text
        && verified.TryVerify(text, network.Genesis.ChainId, Now, out var token, out _)
        && names.Has(token.Node)
            ? token.Caller
            : null;

    /// <summary>The did:key of a call's token.</summary>
    /// <exception cref="CallRefusedException">TOKEN_…</exception>
    public Did RequireHolder(TokenCall call, NetworkIdentity network) => RequireOwnName(call, Verify(call, network));

    /// <summary>The operator that calls.</summary>
    /// <exception cref="CallRefusedException">TOKEN_…, or NOT_AN_OPERATOR.</exception>
    public Did RequireOperator(TokenCall call, NetworkIdentity network)
    {
        var token = Verify(call, network);
        if (IsOperator(token.Caller, network)) return RequireOwnName(call, token);
        var message = $"{token.Caller} is not an operator of this node: "
            + "use the node's keys/operator.key, or a key that its setting vivim.operators names";
        throw Refuse(call, ErrorReason.NotAnOperator, message, token.Caller.ToString());
    }

    /// <summary>The text after "Bearer" in an authorization header, or null if the header has another form.</summary>
    public static string? TextOf(string? authorization) =>
        authorization?.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) == true ? authorization[Scheme.Length..] : null;

    private CallerToken Verify(TokenCall call, NetworkIdentity network)
    {
        var text = TextOf(call.Authorization)
            ?? throw Refuse(call, ErrorReason.TokenMissing, "this needs a token, as metadata 'authorization: Bearer TOKEN'");
        return verified.TryVerify(text, network.Genesis.ChainId, Now, out var token, out var refusal)
            ? token
            : throw Refuse(call, ErrorReason.All[refusal.Code], refusal.Message);
    }

    private Did RequireOwnName(TokenCall call, CallerToken token)
    {
        if (names.Has(token.Node)) return token.Caller;
        var message = $"the token is for a node called {token.Node}, which is no name of this one: "
            + "add it to this node's setting vivim.names if it is one";
        throw Refuse(call, ErrorReason.TokenWrongNode, message);
    }

    private CallRefusedException Refuse(TokenCall call, ErrorReason reason, string message, string who = "somebody")
    {
        if (budget.TryTake(call.Remote, Now, out var unlogged))
        {
            log.LogWarning(
                "{Who} at {Remote} may not call {Method}: {Reason}, {Message}", who, call.Remote, call.Method, reason.Name, message);
            if (unlogged > 0) log.LogWarning("{Unlogged} refusals before that one are not in the log", unlogged);
        }

        return reason.Because(message);
    }
}
