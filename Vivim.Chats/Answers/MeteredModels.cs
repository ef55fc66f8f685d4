using System.Text.Json.Nodes;
using Vivim.Agents.Assistants;
using Vivim.Chats.Settings;
using Vivim.Chats.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Chats.Answers;

/// <summary>One call of a model for a person.</summary>
/// <param name="Answer">The stored answer that it writes, or null for a consultation.</param>
/// <param name="Request">A chat completion with only its messages and tools.</param>
internal sealed record PersonCall(string Owner, ChatAllowance Allowance, AnswerId? Answer, JsonObject Request)
{
    /// <summary>What the call has cost. It is set also if the call fails.</summary>
    public ChatCharge Charge { get; } = new();
}

/// <summary>
/// Calls models with the operator's options and a person's budget: reserve, call, refund. A crash keeps the
/// reservation, so nobody exceeds a budget, and nothing is charged twice. Thread-safe.
/// </summary>
internal sealed class MeteredModels(IAssistantModels models, IChatEntities entities, ChatLimits limits)
{
    /// <exception cref="CallRefusedException">No key serves the configured model.</exception>
    public Task<string> FindModel(string owner, ChatAllowance allowance, CancellationToken cancellation) =>
        models.FindModel(CreateOrder(owner, allowance), cancellation);

    /// <exception cref="CallRefusedException">BUDGET_EXCEEDED, CHAT_LIMITED, or the provider's failure.</exception>
    public async Task<ModelAnswer> Complete(PersonCall call, Func<string, Task> onText, CancellationToken cancellation)
    {
        var options = limits.Config.AiOptions;
        call.Request["max_tokens"] = options.MaxTokens;
        if (options.HasTemperature) call.Request["temperature"] = options.Temperature;

        // By the id of each attempt, the day that it was charged to.
        Dictionary<string, long> days = [];
        List<AiCall> settled = [];
        var order = CreateOrder(call.Owner, call.Allowance) with { Permit = Reserve, OnSettled = settled.Add };
        try
        {
            return await models.Complete(order, call.Request, onText, cancellation);
        }
        finally
        {
            foreach (var attempt in settled.DistinctBy(one => one.Id).Where(one => days.ContainsKey(one.Id)))
            {
                await Settle(call, attempt, days[attempt.Id]);
            }
        }

        async Task Reserve(AiCall attempt)
        {
            // While a provider's key is rotated, an attempt asks twice.
            if (days.ContainsKey(attempt.Id)) return;
            var reserve = new Reserve { Answer = call.Answer, Model = attempt.Model, Micros = attempt.ReservedMicros };
            var reply = await entities.Send(
                new ChatCommand { Owner = call.Owner, Reserve = reserve }, CancellationToken.None);
            days[attempt.Id] = reply.Day;
        }
    }

    private AssistantOrder CreateOrder(string owner, ChatAllowance allowance) => allowance.DailyBudgetMicros > 0
        ? new(owner, limits.Config.AiOptions.Provider, limits.Config.AiOptions.Model, limits.TotalDailyMicros)
        : new(owner, Provider: "", AssistantOrder.Embedded, limits.TotalDailyMicros);

    private async Task Settle(PersonCall call, AiCall attempt, long day)
    {
        var isInDoubt = attempt.Phase == AiCallPhase.InDoubt;
        var cost = isInDoubt ? attempt.ReservedMicros : attempt.CostMicros;
        call.Charge.Model = attempt.Model;
        call.Charge.Micros += cost;
        call.Charge.IsUpperBound |= isInDoubt && cost > 0;
        if (cost == attempt.ReservedMicros) return;
        try
        {
            var refund = new Refund { Day = day, Micros = attempt.ReservedMicros - cost };
            await entities.Send(new ChatCommand { Owner = call.Owner, Refund = refund }, CancellationToken.None);
        }
        catch (CallRefusedException)
        {
            // A repeated refund could count twice, so the reservation stays until the day ends.
        }
    }
}
