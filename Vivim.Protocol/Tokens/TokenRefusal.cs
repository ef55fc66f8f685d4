namespace Vivim.Protocol.Tokens;

/// <summary>Why a caller token is refused. A gRPC client sees these names in upper snake case, prefixed with TOKEN_.</summary>
public enum TokenRefusalReason
{
    /// <summary>The text is not a token, or the token's lifetime is too long. Create the token with a client library.</summary>
    Malformed,

    /// <summary>Made for another chain id.</summary>
    WrongChain,

    /// <summary>The signature is not the caller's.</summary>
    BadSignature,

    /// <summary>The token's start time is ahead of the node's clock by more than the allowed skew. Synchronise the clocks.</summary>
    NotYetValid,

    /// <summary>The token has expired. Create a new one.</summary>
    Expired,
}

/// <summary>The refusal of a token, with a readable message for the caller.</summary>
public sealed record TokenRefusal(TokenRefusalReason Reason, string Message)
{
    /// <summary>The reason as clients see it, e.g. TOKEN_EXPIRED.</summary>
    public string Code => $"TOKEN_{UpperSnakeCase.Of(Reason.ToString())}";
}
