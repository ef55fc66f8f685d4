using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>The domains that people claim, and the TXT records that prove them (docs/spec/trust.md).</summary>
public static class DomainName
{
    /// <summary>The longest domain, so that its record's name stays within the 253 characters of DNS.</summary>
    public const int MaxLength = 246;

    /// <summary>Describes a valid domain, for use in messages.</summary>
    public const string Form = "two or more labels of letters, digits and inner hyphens, such as alice.example";

    /// <summary>What the text of a record begins with.</summary>
    public const string RecordPrefix = "did=";

    private const int MaxLabelLength = 63;

    /// <summary>Whether the chain takes a text as it is: lower-case A-labels, no final dot, and no IP address.</summary>
    public static bool IsCanonical(string domain)
    {
        if (domain.Length > MaxLength) return false;
        var labels = domain.Split('.');
        return labels.Length >= 2 && labels.All(IsLabel) && char.IsAsciiLetter(labels[^1][0]);
    }

    /// <summary>Reads a domain as people type or paste it, such as <c>https://Bücher.example/</c>.</summary>
    /// <returns>Its canonical form, or null. See <see cref="HostName"/> for names beyond ASCII.</returns>
    public static string? Parse(string text)
    {
        var host = PastedText.Trim(text).TrimStart('@');
        if (host.Split("://") is [var scheme, var rest] && scheme.ToLowerInvariant() is "http" or "https") host = rest;
        var domain = HostName.ToAscii(host.TrimEnd('/'))?.TrimEnd('.');
        return domain is not null && IsCanonical(domain) ? domain : null;
    }

    /// <summary>Returns the hash by which keys of the state and attestations name a canonical domain.</summary>
    public static Hash256 GetHash(string domain) => Hash256.Of(System.Text.Encoding.ASCII.GetBytes(domain));

    /// <summary>
    /// Returns the hash of the last two labels. Whoever owns those can make any number of domains below.
    /// </summary>
    public static Hash256 GetParentHash(string domain) => GetHash(string.Join('.', domain.Split('.')[^2..]));

    /// <summary>Returns the name of the TXT record that proves a domain.</summary>
    public static string GetRecordName(string domain) => $"_vivim.{domain}";

    /// <summary>Returns the text of the record that gives a domain to a person.</summary>
    public static string GetRecordText(in Did person) => $"{RecordPrefix}{person}";

    private static bool IsLabel(string label) =>
        label.Length is > 0 and <= MaxLabelLength
        && label[0] != '-'
        && label[^1] != '-'
        && label.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
}
