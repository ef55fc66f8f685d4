using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Identities;

/// <summary>An address at which a service acts for an identity (W3C DID Core §5.4).</summary>
/// <param name="Type">Names the service, such as "mailbox".</param>
public sealed record ServiceEndpoint(string Type, string Uri)
{
    /// <summary>The most endpoints of one identity.</summary>
    public const int MaxCount = 8;

    private const int MaxTypeLength = 32;
    private const int MaxUriLength = 256;
    private const int MinSize = 3 + 5;

    /// <summary>Why no identity can have this endpoint, or null.</summary>
    internal string? Problem =>
        !ChosenName.IsValid(Type, MaxTypeLength) ? $"an endpoint's type has {ChosenName.FormOf(MaxTypeLength)}"
        : !IsUri(Uri) ? $"an endpoint is an absolute URI of at most {MaxUriLength} visible ASCII characters"
        : null;

    /// <summary>The protobuf form. This method does not check the limits.</summary>
    public V1.EndpointEntry ToMessage() => new() { Type = Type, Uri = Uri };

    /// <summary>The state value of an identity's endpoints. Null if there is none.</summary>
    public static byte[]? ToState(IReadOnlyList<ServiceEndpoint> endpoints)
    {
        if (endpoints.Count == 0) return null;
        var writer = new CanonicalWriter().U32((uint)endpoints.Count);
        foreach (var endpoint in endpoints) writer.Text(endpoint.Type).Text(endpoint.Uri);
        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToState"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a list of endpoints.</exception>
    public static IReadOnlyList<ServiceEndpoint> FromState(byte[]? value)
    {
        if (value is null) return [];
        var reader = new CanonicalReader(value);
        var endpoints = new ServiceEndpoint[reader.Count(MaxCount, MinSize)];
        for (var i = 0; i < endpoints.Length; i++)
        {
            endpoints[i] = new ServiceEndpoint(reader.Text(MaxTypeLength), reader.Text(MaxUriLength));
            if (endpoints[i].Problem is { } problem) throw new MalformedException(problem);
        }

        reader.End();
        return endpoints.Length > 0 ? endpoints : throw new MalformedException("an empty list of endpoints");
    }

    /// <summary>Checks the scheme of RFC 3986 §3.1. Validators must agree, and System.Uri changes between .NET versions.</summary>
    private static bool IsUri(string text) =>
        text.Length <= MaxUriLength
        && !text.AsSpan().ContainsAnyExceptInRange('!', '~')
        && text.Split(':', 2) is [{ Length: > 0 } scheme, { Length: > 0 }]
        && char.IsAsciiLetter(scheme[0])
        && scheme.All(static c => char.IsAsciiLetterOrDigit(c) || c is '+' or '-' or '.');
}
