namespace Vivim.Gateway.OAuth;

/// <summary>A refusal in OAuth's terms (RFC 6749 §5.2).</summary>
/// <param name="error">The error code, such as <c>invalid_client</c>.</param>
/// <param name="description">For the client's developer. It never quotes the request.</param>
internal sealed class OAuthException(string error, string description) : Exception(description)
{
    public string Error => error;

    /// <summary>What only the operator's log may tell.</summary>
    public string? Cause { get; init; }
}
