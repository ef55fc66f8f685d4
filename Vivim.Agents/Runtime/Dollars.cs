using System.Globalization;

namespace Vivim.Agents.Runtime;

/// <summary>Writes amounts for the log and the audit.</summary>
internal static class Dollars
{
    public static string Format(long micros) => string.Create(CultureInfo.InvariantCulture, $"${micros / 1_000_000m:0.00####}");
}
