using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>The limits of a grant (docs/spec/grants.md). A method that counts changes the given record.</summary>
internal static class GrantCore
{
    /// <summary>For this long, an identical call without an idempotency key counts as a client's retry.</summary>
    public const long RetryWindowMs = 10 * TimeSpan.MillisecondsPerMinute;

    private const uint DefaultCallsPerMinute = 600;
    private const uint MaxCallsPerMinute = 10_000_000;
    private const uint DefaultActsPerHour = 60;
    private const long DefaultLifetimeMs = 30 * TimeSpan.MillisecondsPerDay;
    private const int MaxLifetimeDays = 366;
    private const int MaxOpenDecisions = 50;
    private const int MaxOpenCharacters = 4 << 20;

    /// <summary>Validates a request and fills in its defaults. The caller adds the id, owner, device and tools.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Grant Create(CreateGrantRequest request, uint maxActsPerHour, long maxBudgetMicros, long nowMs)
    {
        var lifetimeMs = request.LifetimeMs == 0 ? DefaultLifetimeMs : request.LifetimeMs;
        Require(
            ChosenName.IsValid(request.Name, Device.MaxNameLength),
            $"a grant's name has {ChosenName.FormOf(Device.MaxNameLength)}");
        Require(Enum.IsDefined(request.Level), "the level is not one of AutonomyLevel");
        Require(request.CallsPerMinute <= MaxCallsPerMinute, $"a grant allows at most {MaxCallsPerMinute} calls a minute");
        Require(request.Tools.Count == 0 || maxActsPerHour > 0, "at this node, clients may only read");
        Require(request.ActsPerHour <= maxActsPerHour, $"at this node, a grant allows at most {maxActsPerHour} acts an hour");
        Require(
            request.DailyBudgetMicros >= 0 && request.DailyBudgetMicros <= maxBudgetMicros,
            $"at this node, a grant's budget is from 0 to {FormatDollars(maxBudgetMicros)} a day");
        Require(
            lifetimeMs is >= TimeSpan.MillisecondsPerSecond and <= MaxLifetimeDays * TimeSpan.MillisecondsPerDay,
            $"a grant lasts from 1 s to {MaxLifetimeDays} days");
        return new Grant
        {
            Name = request.Name,
            Level = request.Level == AutonomyLevel.Unspecified ? AutonomyLevel.Advisory : request.Level,
            CallsPerMinute = request.CallsPerMinute == 0 ? DefaultCallsPerMinute : request.CallsPerMinute,
            ActsPerHour = request.ActsPerHour == 0 ? Math.Min(DefaultActsPerHour, maxActsPerHour) : request.ActsPerHour,
            DailyBudgetMicros = request.HasDailyBudgetMicros ? request.DailyBudgetMicros : maxBudgetMicros,
            CreatedMs = nowMs,
            ExpiresMs = nowMs + lifetimeMs,
            State = GrantState.Active,
        };
    }

    /// <summary>Whether a grant is neither revoked nor expired.</summary>
    public static bool IsLive(this GrantRecord record, long nowMs) =>
        record.Grant.State == GrantState.Active && nowMs < record.Grant.ExpiresMs;

    /// <summary>Returns a grant as its owner sees it now.</summary>
    public static Grant Describe(this GrantRecord record, bool hasDevice, long nowMs)
    {
        var grant = new Grant(record.Grant) { HasDevice = hasDevice, SpentTodayMicros = GetSpend(record, nowMs) };
        if (grant.State != GrantState.Active) return grant;
        if (nowMs >= grant.ExpiresMs) grant.State = GrantState.Expired;
        else if (!hasDevice) grant.State = GrantState.NoDevice;
        return grant;
    }

    /// <summary>Returns a grant that is neither revoked nor expired.</summary>
    /// <param name="record">Null for a grant that has ended and is forgotten.</param>
    /// <exception cref="CallRefusedException">GRANT_REVOKED or GRANT_EXPIRED.</exception>
    public static GrantRecord RequireLive(GrantRecord? record, long nowMs) => record switch
    {
        null => throw ErrorReason.GrantRevoked.Because(),
        { Grant.State: GrantState.Revoked } =>
            throw ErrorReason.GrantRevoked.Because($"the grant {record.Grant.Name} is revoked: make a new one"),
        _ when !record.IsLive(nowMs) =>
            throw ErrorReason.GrantExpired.Because($"the grant {record.Grant.Name} has expired: make a new one"),
        _ => record,
    };

    /// <summary>Whether a call repeats an earlier one with the same arguments, and so gets that one's outcome.</summary>
    public static bool IsRetry(Decision earlier, long nowMs) =>
        earlier.IsOpen() || (earlier.State == DecisionState.Done && nowMs - earlier.UpdatedMs < RetryWindowMs);

    /// <summary>Checks that a person's open decisions have room for another.</summary>
    /// <param name="openLengths">The lengths of their arguments, the new one's included.</param>
    /// <exception cref="CallRefusedException">GRANT_LIMITED.</exception>
    public static void RequireRoom(IReadOnlyList<int> openLengths)
    {
        if (openLengths.Count <= MaxOpenDecisions && openLengths.Sum() <= MaxOpenCharacters) return;
        throw ErrorReason.GrantLimited.Because(
            $"at most {MaxOpenDecisions} calls and {MaxOpenCharacters >> 20} MiB of arguments may wait: "
            + "the user must approve or deny some first");
    }

    /// <summary>Counts a new act against its grant, and against the node's limit for one person.</summary>
    /// <param name="ofOwner">All of the owner's grants. The ended ones count too, so a new grant resets nothing.</param>
    /// <exception cref="CallRefusedException">GRANT_LIMITED.</exception>
    public static void CountAct(GrantRecord record, IEnumerable<GrantRecord> ofOwner, uint maxOfPerson, long nowMs)
    {
        var acts = GetActs(record, nowMs);
        if (acts >= record.Grant.ActsPerHour)
        {
            throw ErrorReason.GrantLimited.Because(
                $"the grant allows {record.Grant.ActsPerHour} acts in an hour: try again after the full hour");
        }

        if (ofOwner.Sum(one => GetActs(one, nowMs)) >= maxOfPerson)
        {
            throw ErrorReason.GrantLimited.Because($"this node allows a person's clients {maxOfPerson} acts in an hour");
        }

        record.Hour = nowMs / TimeSpan.MillisecondsPerHour;
        record.ActsInHour = acts + 1;
    }

    /// <summary>Charges the worst case of a model's call to a grant, within the node's limit for one person.</summary>
    /// <inheritdoc cref="CountAct" path="/param"/>
    /// <exception cref="CallRefusedException">BUDGET_EXCEEDED.</exception>
    public static void Reserve(
        GrantRecord record, IEnumerable<GrantRecord> ofOwner, long maxOfPerson, long micros, long nowMs)
    {
        var spent = GetSpend(record, nowMs);
        var left = Math.Min(
            record.Grant.DailyBudgetMicros - spent, maxOfPerson - ofOwner.Sum(one => GetSpend(one, nowMs)));
        if (micros > left || left <= 0)
        {
            throw ErrorReason.BudgetExceeded.Because(
                $"the call may cost {FormatDollars(micros)}, and the grant has {FormatDollars(Math.Max(0, left))} left today");
        }

        record.Day = nowMs / TimeSpan.MillisecondsPerDay;
        record.Grant.SpentTodayMicros = spent + micros;
    }

    /// <summary>Whether a grant counts against its owner's limits now.</summary>
    public static bool HasUsage(this GrantRecord record, long nowMs) =>
        GetActs(record, nowMs) > 0 || GetSpend(record, nowMs) > 0;

    /// <summary>Returns what a call has not used, unless the budget has renewed since its reservation.</summary>
    public static void Refund(GrantRecord record, long micros, long reservedAtMs)
    {
        if (record.Day == reservedAtMs / TimeSpan.MillisecondsPerDay) record.Grant.SpentTodayMicros -= micros;
    }

    private static uint GetActs(GrantRecord record, long nowMs) =>
        record.Hour == nowMs / TimeSpan.MillisecondsPerHour ? record.ActsInHour : 0;

    private static long GetSpend(GrantRecord record, long nowMs) =>
        record.Day == nowMs / TimeSpan.MillisecondsPerDay ? record.Grant.SpentTodayMicros : 0;

    private static string FormatDollars(long micros) => $"{micros / 1_000_000m:0.00####} usd";

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw ErrorReason.InvalidArgument.Because(otherwise);
    }
}
