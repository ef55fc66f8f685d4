using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>Money, limits and durations, as the AI commands read and print them.</summary>
internal static class AiAmounts
{
    private const decimal MicrosPerDollar = 1_000_000, MaxDollars = 1_000_000_000;

    private static readonly Dictionary<string, V1.ApiKeyMeter> Meters = new()
    {
        ["usd/day"] = V1.ApiKeyMeter.MicrosPerDay,
        ["usd/month"] = V1.ApiKeyMeter.MicrosPerMonth,
        ["usd"] = V1.ApiKeyMeter.MicrosInTotal,
        ["requests/minute"] = V1.ApiKeyMeter.RequestsPerMinute,
        ["tokens/minute"] = V1.ApiKeyMeter.TokensPerMinute,
    };

    public const string LimitForms =
        "5usd/day, 100usd/month, 20usd in total, 60requests/minute or 90000tokens/minute; no-usd/day removes one";

    public static string Dollars(long micros) => string.Create(CultureInfo.InvariantCulture, $"{micros / MicrosPerDollar:0.00####} usd");

    /// <summary>Describes a limit, or returns null if the allowance has none.</summary>
    public static string? Describe(V1.Allowance allowance)
    {
        if (!allowance.HasLimit || Meters.FirstOrDefault(one => one.Value == allowance.Meter).Key is not { } unit) return null;
        var scale = IsMoney(unit) ? MicrosPerDollar : 1;
        var renews = allowance.RenewsAtMs == 0 ? "" : $", renews {Output.UtcTime.Of(allowance.RenewsAtMs)}";
        var left = Math.Max(0, allowance.Limit - allowance.Used);
        return $"{left / scale:0.######} of {allowance.Limit / scale:0.######} {unit} left{renews}";
    }

    public static V1.Allowance[] ReadLimits(ArgumentResult result) =>
        [.. result.Tokens.Select(
            token => ReadLimit(token.Value) ?? Refuse<V1.Allowance>(result, $"a limit is {LimitForms}")).OfType<V1.Allowance>()];

    public static long ReadMicros(ArgumentResult result) =>
        ReadLimit(result.Tokens[0].Value) is { Meter: V1.ApiKeyMeter.MicrosInTotal, HasLimit: true } sum
        ? sum.Limit
        : Refuse<long>(result, "a cost is such as 0.0012usd");

    public static long? ReadDailyBudget(ArgumentResult result)
    {
        var text = result.Tokens[0].Value.Replace("usd/day", "", StringComparison.Ordinal)
            .Replace("usd", "", StringComparison.Ordinal);
        var isNumber = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var dollars);
        return isNumber && dollars <= 1_000_000
            ? (long)(dollars * MicrosPerDollar)
            : Refuse<long?>(
                result, $"{(result.Parent as OptionResult)?.Option.Name ?? "a budget"} is US dollars a day, such as 0.05");
    }

    /// <summary>An option for a number of seconds, minutes, hours or days.</summary>
    public static Option<TimeSpan?> Duration(string name, string description) => new(name)
    {
        Description = $"{description}, such as 90s, 10m, 12h or 30d",
        HelpName = "TIME",
        CustomParser = result =>
            Quantity.ParseDuration(result.Tokens[0].Value) is { Milliseconds: 0, Days: <= ushort.MaxValue } time
            ? time
            : Refuse<TimeSpan?>(result, $"{name} is a number with s, m, h or d"),
    };

    private static bool IsMoney(string unit) => unit.StartsWith("usd", StringComparison.Ordinal);

    private static V1.Allowance? ReadLimit(string text)
    {
        if (Meters.Keys.FirstOrDefault(known => text.EndsWith(known, StringComparison.Ordinal)) is not { } unit) return null;
        if (text == $"no-{unit}") return new() { Meter = Meters[unit] };
        if (!decimal.TryParse(text[..^unit.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount))
            return null;
        var scaled = Math.Min(amount, MaxDollars) * (IsMoney(unit) ? MicrosPerDollar : 1);
        return amount <= MaxDollars && decimal.IsInteger(scaled) ? new() { Meter = Meters[unit], Limit = (long)scaled } : null;
    }

    private static T? Refuse<T>(ArgumentResult result, string message)
    {
        result.AddError(message);
        return default;
    }
}
