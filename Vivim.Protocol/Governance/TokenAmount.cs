using System.Globalization;
using System.Text.RegularExpressions;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Governance;

/// <summary>Amounts of the chain's token. The chain counts whole units, and people count VIV.</summary>
public static partial class TokenAmount
{
    /// <summary>The units of one VIV.</summary>
    public const ulong UnitsPerViv = 1_000_000;

    /// <summary>The largest supply. No sum of two amounts can overflow.</summary>
    public const ulong MaxSupply = long.MaxValue;

    /// <summary>Writes units as people read them, such as <c>1,250.5 VIV</c>.</summary>
    public static string Format(UInt128 units)
    {
        var whole = (units / UnitsPerViv).ToString("N0", CultureInfo.InvariantCulture);
        var fraction = (units % UnitsPerViv).ToString("D6", CultureInfo.InvariantCulture).TrimEnd('0');
        return fraction.Length == 0 ? $"{whole} VIV" : $"{whole}.{fraction} VIV";
    }

    /// <summary>
    /// Reads VIV with up to six decimals, such as <c>12.5</c> or <c>1,000,000 VIV</c>. Returns null for other text, and
    /// above <see cref="MaxSupply"/>. A comma only separates thousands, so <c>1,5</c> is refused rather than misread.
    /// </summary>
    public static ulong? Parse(string text)
    {
        var match = VivPattern().Match(text.Trim());
        if (!match.Success) return null;
        var digits = match.Groups["whole"].Value.Replace(",", "") + match.Groups["fraction"].Value.PadRight(6, '0');
        var isNumber = ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var units);
        return isNumber && units <= MaxSupply ? units : null;
    }

    /// <summary>Reads a balance from the state, where an absent value means 0.</summary>
    /// <exception cref="MalformedException">The value is not a balance.</exception>
    public static ulong FromState(byte[]? value)
    {
        if (value is null) return 0;
        var reader = new CanonicalReader(value);
        var units = reader.U64();
        reader.End();
        return units;
    }

    /// <summary>The state value of a balance. Null for 0, so that an empty account takes no key.</summary>
    public static byte[]? ToState(ulong units) => units == 0 ? null : new CanonicalWriter(8).U64(units).ToArray();

    [GeneratedRegex(
        @"^(?<whole>[0-9]+|[1-9][0-9]{0,2}(,[0-9]{3})+|(?=\.))(\.(?<fraction>[0-9]{1,6}))?\s*(viv)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 1_000)]
    private static partial Regex VivPattern();
}
