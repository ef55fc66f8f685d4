namespace Vivim.Agents.Grants;

/// <summary>The authorization request that a person has approved. A request for tokens must agree with it.</summary>
/// <param name="CodeChallenge">PKCE's challenge, by S256.</param>
/// <param name="Resource">The address of the MCP server.</param>
public sealed record SignInRequest(string ClientId, string RedirectUri, string CodeChallenge, string Resource);

/// <summary>What a client gets for a code or a refresh token.</summary>
/// <param name="Lifetime">Of the access token.</param>
/// <param name="Tools">The acts that the person has granted.</param>
public sealed record IssuedTokens(string AccessToken, string RefreshToken, TimeSpan Lifetime, IReadOnlyList<string> Tools);
