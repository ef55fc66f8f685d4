using System.Globalization;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Entities;

/// <summary>One person's daily budget and calls. Each method that refuses leaves them unchanged.</summary>
internal sealed class AccountCore(AccountRecord record, ChatLimits limits)
{
    public AccountRecord Record => record;

    public bool HasCallsLeft => record.Calls < limits.DailyCalls;

    public ChatAllowance Allowance => new()
    {
        DailyBudgetMicros = Budget,
        SpentMicros = record.SpentMicros,
        DailyCalls = limits.DailyCalls,
        Calls = record.Calls,
    };

    private long Budget => record.HasDailyBudgetMicros ? record.DailyBudgetMicros : limits.DailyMicros;

    /// <summary>Begins a new day if it has come. A clock that is set back renews nothing.</summary>
    public void Renew(long nowMs)
    {
        var day = nowMs / TimeSpan.MillisecondsPerDay;
        if (day <= record.Day) return;
        record.Day = day;
        record.SpentMicros = 0;
        record.Calls = 0;
    }

    public void SetBudget(SetChatBudgetRequest request)
    {
        if (request.HasDailyBudgetMicros) record.DailyBudgetMicros = request.DailyBudgetMicros;
        else record.ClearDailyBudgetMicros();
    }

    /// <exception cref="CallRefusedException">CHAT_LIMITED.</exception>
    public void RequireCall()
    {
        if (HasCallsLeft) return;
        throw ErrorReason.ChatLimited.Because($"you have used today's {limits.DailyCalls} calls: wait until 00:00 UTC");
    }

    public void CountCall() => record.Calls++;

    /// <exception cref="CallRefusedException">BUDGET_EXCEEDED.</exception>
    public void Reserve(long micros)
    {
        var left = Math.Max(0, Budget - record.SpentMicros);
        if (micros > left)
        {
            throw ErrorReason.BudgetExceeded.Because(
                $"the answer may cost {FormatDollars(micros)}, and you have {FormatDollars(left)} left today");
        }

        record.SpentMicros += micros;
    }

    public void Refund(Refund refund)
    {
        if (refund.Day == record.Day) record.SpentMicros = Math.Max(0, record.SpentMicros - refund.Micros);
    }

    private static string FormatDollars(long micros) =>
        string.Create(CultureInfo.InvariantCulture, $"${micros / 1_000_000m:0.00####}");
}
