using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Vivim.Protocol;

namespace Vivim.Gateway.OAuth;

/// <summary>
/// What the node keeps of an OAuth client's description of itself (RFC 7591 §2). Every client is public.
/// </summary>
/// <param name="Name">Printable, on one line, and not checked by anybody.</param>
internal sealed record ClientMetadata(string Name, IReadOnlyList<string> Redirects)
{
    /// <summary>The most bytes of a registration or a document.</summary>
    public const int MaxBytes = 16 << 10;

    /// <summary>An id travels in the authorization request's URL.</summary>
    public const int MaxIdLength = 2_048;

    private const int MaxNameLength = 64;
    private const string IdPrefix = "vmcl_";
    private const string InvalidMetadata = "invalid_client_metadata";
    private const string InvalidRedirect = "invalid_redirect_uri";

    /// <summary>The host that publishes the client's document. Empty for a client that has registered itself.</summary>
    public string DocumentHost { get; private init; } = "";

    /// <summary>Reads a request for dynamic registration.</summary>
    /// <exception cref="OAuthException">invalid_client_metadata or invalid_redirect_uri.</exception>
    public static ClientMetadata ParseRegistration(ReadOnlySpan<byte> json) => From(Deserialize(json));

    /// <summary>Reads a Client ID Metadata Document.</summary>
    /// <param name="url">Where it came from, which is the client's id.</param>
    /// <exception cref="OAuthException">invalid_client_metadata or invalid_redirect_uri.</exception>
    public static ClientMetadata ParseDocument(ReadOnlySpan<byte> json, Uri url)
    {
        var fields = Deserialize(json);
        Require(fields.ClientId == url.OriginalString, "its client_id must be its own URL");
        Require(!string.IsNullOrWhiteSpace(fields.ClientName), "it needs a client_name");

        // Serving such a client without its proof would let anybody use its codes and tokens.
        var isPublic = fields.TokenEndpointAuthMethod is null or "none"
            || fields.TokenEndpointAuthMethodsSupported?.Contains("none") == true;
        Require(isPublic, "this server supports only the token_endpoint_auth_method none");
        return From(fields) with { DocumentHost = url.IdnHost };
    }

    /// <summary>Reads the id of a registered client. Returns null for any other text.</summary>
    public static ClientMetadata? ParseId(string id)
    {
        if (id.Length > MaxIdLength || !id.StartsWith(IdPrefix, StringComparison.Ordinal)) return null;
        var encoded = id.AsSpan(IdPrefix.Length);
        if (!Base64Url.IsValid(encoded)) return null;
        var lines = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded)).Split('\n');
        return lines.Length > 1 && lines.Skip(1).All(RedirectUris.IsAllowed) ? new(CleanName(lines[0]), lines[1..]) : null;
    }

    /// <summary>
    /// Creates the id of a registration, which holds all of it. So registering stores nothing, and every node knows the
    /// client. The id needs no signature, since anybody may register anything.
    /// </summary>
    /// <exception cref="OAuthException">invalid_redirect_uri.</exception>
    public string CreateId()
    {
        var id = IdPrefix + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(string.Join('\n', Redirects.Prepend(Name))));
        return id.Length <= MaxIdLength
            ? id
            : throw new OAuthException(InvalidRedirect, "the redirect_uris are too long together");
    }

    /// <summary>
    /// Leaves out the URIs that are not allowed, because some clients list one for each kind of server.
    /// </summary>
    private static ClientMetadata From(Fields fields)
    {
        Require(fields.GrantTypes?.Contains("authorization_code") != false, "its grant_types lack authorization_code");
        var redirects = (fields.RedirectUris ?? []).OfType<string>().Where(RedirectUris.IsAllowed).Distinct().ToList();
        return redirects.Count > 0
            ? new ClientMetadata(CleanName(fields.ClientName), redirects)
            : throw new OAuthException(InvalidRedirect, "one of the redirect_uris must use https, or http at localhost");
    }

    private static string CleanName(string? name) =>
        string.IsNullOrWhiteSpace(name) ? "Unnamed client" : PrintableText.Of(name.Trim(), MaxNameLength);

    private static Fields Deserialize(ReadOnlySpan<byte> json)
    {
        Fields? fields;
        try
        {
            fields = JsonSerializer.Deserialize<Fields>(json, OAuthAnswers.Json);
        }
        catch (JsonException)
        {
            fields = null;
        }

        return fields ?? throw new OAuthException(InvalidMetadata, "the metadata must be a JSON object as in RFC 7591");
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new OAuthException(InvalidMetadata, otherwise);
    }

    private sealed record Fields(
        string? ClientId,
        string? ClientName,
        string?[]? RedirectUris,
        string?[]? GrantTypes,
        string? TokenEndpointAuthMethod,
        string?[]? TokenEndpointAuthMethodsSupported);
}
