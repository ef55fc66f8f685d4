using System.Text.RegularExpressions;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Content;

/// <summary>Finds the persons that a text names as "@" and a whole DID. Names change, and are not unique.</summary>
public static partial class Mentions
{
    /// <summary>A DID within a word or an address is no mention.</summary>
    [GeneratedRegex(@"(?<![A-Za-z0-9_/=])(?<sign>@)?(?<did>did:vivim:b[a-z2-7]{51}[aq])(?![a-z2-7])", RegexOptions.None, 1_000)]
    private static partial Regex Mention { get; }

    /// <summary>Lists the different persons in their order.</summary>
    /// <param name="needsSign">False to take a DID without "@" too, as models write it.</param>
    public static List<Did> Find(string text, bool needsSign = true) =>
    [
        .. Mention.Matches(text)
            .Where(match => !needsSign || match.Groups["sign"].Success)
            .Select(match => Did.Parse(match.Groups["did"].Value))
            .Distinct(),
    ];
}
