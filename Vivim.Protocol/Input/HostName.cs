using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using ICU4N.Impl;
using ICU4N.Text;

namespace Vivim.Protocol.Input;

/// <summary>Maps a typed host name to the one that a browser would visit (UTS 46, nontransitional).</summary>
/// <remarks>
/// With invariant globalization, .NET encodes a name without mapping it, which gives another host. Such a program must
/// reference the package ICU4N, or it can read only ASCII names.
/// </remarks>
public static class HostName
{
    /// <summary>The longest name of the DNS, with its final dot.</summary>
    private const int MaxLength = 254;

    /// <summary>Leaves room for decomposed and invisible characters.</summary>
    private const int MaxTypedLength = 4 * MaxLength;

    private static readonly Lazy<bool> HasIcu4N = new(() => Type.GetType("ICU4N.Text.IDNA, ICU4N") is not null);

    /// <summary>Converts a name to lower-case ASCII. The caller checks the syntax of the result.</summary>
    /// <returns>Null if the name cannot be mapped.</returns>
    public static string? ToAscii(string name)
    {
        if (Ascii.IsValid(name)) return name.ToLowerInvariant();
        if (name.Length > MaxTypedLength) return null;

        // Tables before Unicode 15.1 turn the capital sharp s into "ss".
        var typed = name.Replace('ẞ', 'ß');
        return HasIcu4N.Value ? MapByIcu4N(typed) : MapByRuntime(typed);
    }

    /// <summary>Reads an absolute URL, and converts its host as <see cref="ToAscii"/> does.</summary>
    public static bool TryParseUrl(string text, [NotNullWhen(true)] out Uri? url)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out url)) return false;
        if (Ascii.IsValid(url.Host)) return true;
        var host = ToAscii(url.Host);
        var isValid = Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4;
        url = isValid ? new UriBuilder(url) { Host = host }.Uri : null;
        return url is not null;
    }

    // Inlined, it would make its caller load the optional assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string? MapByIcu4N(string name)
    {
        var idna = IDNA.GetUTS46Instance(
            UTS46Options.NontransitionalToASCII | UTS46Options.CheckBiDi | UTS46Options.CheckContextJ);
        Span<char> ascii = stackalloc char[MaxLength];
        try
        {
            return idna.TryNameToASCII(name, ascii, out var length, out _) ? new string(ascii[..length]) : null;
        }
        catch (ICU4N.Util.ICUException)
        {
            return null;
        }
    }

    private static string? MapByRuntime(string name)
    {
        const string FullWidthA = "\uFF41";
        var idna = new IdnMapping();
        try
        {
            return idna.GetAscii(FullWidthA) == "a" ? idna.GetAscii(name).ToLowerInvariant() : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
