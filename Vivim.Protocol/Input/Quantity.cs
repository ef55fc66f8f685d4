using System.Globalization;

namespace Vivim.Protocol.Input;

/// <summary>
/// Reads durations and sizes with the units of HOCON, such as <c>90s</c>, <c>5 minutes</c> and <c>2 GiB</c>.
/// </summary>
public static class Quantity
{
    /// <summary>Keeps every product within a decimal.</summary>
    private const decimal MaxAmount = 1e16m;

    private const string Prefixes = "kmgt";

    private static readonly string[] DecimalNames = ["kilo", "mega", "giga", "tera"];
    private static readonly string[] BinaryNames = ["kibi", "mebi", "gibi", "tebi"];

    /// <summary>
    /// Returns null if the text is no duration. Only 0 needs no unit: people mean seconds, and HOCON milliseconds.
    /// </summary>
    public static TimeSpan? ParseDuration(string text)
    {
        if (Split(text) is not var (amount, unit)) return null;
        decimal? ticks = unit switch
        {
            "" when amount == 0 => 0,
            "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 1m / TimeSpan.NanosecondsPerTick,
            "us" or "micro" or "micros" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
            "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
            "s" or "sec" or "second" or "seconds" => TimeSpan.TicksPerSecond,
            "m" or "min" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
            "h" or "hour" or "hours" => TimeSpan.TicksPerHour,
            "d" or "day" or "days" => TimeSpan.TicksPerDay,
            _ => null,
        };
        return amount * ticks is { } total and <= long.MaxValue ? TimeSpan.FromTicks((long)total) : null;
    }

    /// <summary>
    /// Returns null if the text is no size. <c>MB</c> is a power of 1,000; <c>M</c> and <c>MiB</c> are of 1,024.
    /// </summary>
    public static long? ParseBytes(string text)
    {
        if (Split(text) is not var (amount, unit)) return null;
        var factor = GetBytesOfUnit(unit.ToLowerInvariant());
        if (factor == 1 && !decimal.IsInteger(amount)) return null;
        return amount * factor is { } total and <= long.MaxValue ? (long)total : null;
    }

    private static decimal? GetBytesOfUnit(string unit)
    {
        var singular = unit.EndsWith("bytes", StringComparison.Ordinal) ? unit[..^1] : unit;
        if (singular is "" or "b" or "byte") return 1;
        var power = Prefixes.IndexOf(unit[0], StringComparison.Ordinal);
        if (power < 0) return null;
        if (unit[1..] is "" or "i" or "ib" || singular == $"{BinaryNames[power]}byte") return 1L << (10 * (power + 1));
        if (unit[1..] is "b" || singular == $"{DecimalNames[power]}byte") return (decimal)Math.Pow(1_000, power + 1);
        return null;
    }

    private static (decimal Amount, string Unit)? Split(string text)
    {
        text = text.Trim();
        var digits = text.TakeWhile(static c => char.IsAsciiDigit(c) || c == '.').Count();
        var isNumber = decimal.TryParse(
            text.AsSpan(0, digits), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount);
        return isNumber && amount <= MaxAmount ? (amount, text[digits..].TrimStart()) : null;
    }
}
