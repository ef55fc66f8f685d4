using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>
/// The five meters of a key. Each counts within a period of the calendar in UTC, and a call belongs to the period of its start.
/// </summary>
[Deterministic]
public static class Allowances
{
    /// <summary>The largest limit, and the largest reservation: a thousand million dollars. No sum of such amounts overflows.</summary>
    public const long MaxAmount = 1_000_000_000_000_000;

    /// <summary>What is left, or null if there is no limit.</summary>
    public static long? Left(this V1.Allowance allowance) => allowance.HasLimit ? Math.Max(0, allowance.Limit - allowance.Used) : null;

    /// <summary>Whether a meter counts micros.</summary>
    public static bool IsMoney(this V1.ApiKeyMeter meter) => meter <= V1.ApiKeyMeter.MicrosInTotal;

    internal static V1.Allowance Allowance(this V1.ApiKey key, V1.ApiKeyMeter meter) => key.Allowances[(int)meter - 1];

    /// <summary>One unused allowance for each meter, in the order of the meters.</summary>
    internal static IEnumerable<V1.Allowance> Unlimited() =>
        Enum.GetValues<V1.ApiKeyMeter>().Skip(1).Select(meter => new V1.Allowance { Meter = meter });

    /// <summary>Begins the periods that are due. A clock that goes back begins none, so it renews no budget.</summary>
    internal static void Renew(this V1.ApiKey key, long nowMs)
    {
        foreach (var allowance in key.Allowances)
        {
            if (allowance.Meter == V1.ApiKeyMeter.MicrosInTotal || nowMs < allowance.RenewsAtMs) continue;
            (allowance.Used, allowance.RenewsAtMs) = (0, EndOfPeriod(allowance.Meter, nowMs));
        }
    }

    /// <summary>
    /// Why a call's reservation does not fit, or null if it fits. A budget comes before a rate, since waiting would not help.
    /// </summary>
    internal static CallRefusedException? Shortage(this V1.ApiKey key, V1.AiCall call, long nowMs)
    {
        if (key.Allowances.FirstOrDefault(allowance => Held(allowance.Meter, call) > allowance.Left()) is not { } scarce) return null;
        var needed = Held(scarce.Meter, call);
        var renews = scarce.RenewsAtMs == 0 ? "" : $" until {DateTimeOffset.FromUnixTimeMilliseconds(scarce.RenewsAtMs):u}";
        var message = $"the key {key.Name} has {scarce.Left()} of {scarce.Limit} {KebabCase.Of($"{scarce.Meter}").Replace('-', ' ')} "
            + $"left{renews}, and this call may need {needed}";
        return scarce.Meter.IsMoney() || needed > scarce.Limit
            ? ErrorReason.BudgetExceeded.Because(message)
            : ErrorReason.ApiKeyRateLimited.Because(message, retryAfter: TimeSpan.FromMilliseconds(scarce.RenewsAtMs - nowMs));
    }

    /// <summary>Charges a call's reservation.</summary>
    internal static void Hold(this V1.ApiKey key, V1.AiCall call)
    {
        foreach (var allowance in key.Allowances) allowance.Used += Held(allowance.Meter, call);
    }

    /// <summary>Gives back what a closed call has not used, unless its period is over. Its request stays counted.</summary>
    internal static void Release(this V1.ApiKey key, V1.AiCall call)
    {
        var tokens = Math.Min(call.ReservedTokens, (call.Usage?.InputTokens ?? 0) + (call.Usage?.OutputTokens ?? 0));
        foreach (var allowance in key.Allowances.Where(allowance => allowance.RenewsAtMs == EndOfPeriod(allowance.Meter, call.AtMs)))
        {
            if (allowance.Meter.IsMoney()) allowance.Used -= call.ReservedMicros - call.CostMicros;
            if (allowance.Meter == V1.ApiKeyMeter.TokensPerMinute) allowance.Used -= call.ReservedTokens - tokens;
        }
    }

    private static long Held(V1.ApiKeyMeter meter, V1.AiCall call) =>
        meter.IsMoney() ? call.ReservedMicros : meter == V1.ApiKeyMeter.TokensPerMinute ? call.ReservedTokens : 1;

    private static long EndOfPeriod(V1.ApiKeyMeter meter, long atMs)
    {
        const long minuteMs = 60_000, dayMs = 86_400_000;
        var time = DateTimeOffset.FromUnixTimeMilliseconds(atMs);
        return meter switch
        {
            V1.ApiKeyMeter.MicrosInTotal => 0,
            V1.ApiKeyMeter.MicrosPerMonth =>
                new DateTimeOffset(time.Year, time.Month, 1, 0, 0, 0, TimeSpan.Zero).AddMonths(1).ToUnixTimeMilliseconds(),
            V1.ApiKeyMeter.MicrosPerDay => ((atMs / dayMs) + 1) * dayMs,
            _ => ((atMs / minuteMs) + 1) * minuteMs,
        };
    }
}
