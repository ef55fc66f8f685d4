using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>
/// Charges one turn to a person's budget: reserve, call, refund. A crash keeps the reservation, so nobody exceeds a
/// budget, and nothing is charged twice.
/// </summary>
internal sealed class PersonMeter(IChatEntities entities, string owner)
{
    private AnswerId? answer;

    /// <summary>The day that the running attempt is charged to, or null if it is not.</summary>
    private long? day;

    /// <summary>What the present answer has cost, also if it has failed.</summary>
    public ChatCharge Charge { get; private set; } = new();

    /// <summary>Charges the following calls to a stored answer. A consultation has none.</summary>
    public void Begin(AnswerId next)
    {
        answer = next;
        Charge = new ChatCharge();
    }

    /// <summary>Creates an order whose calls this meter charges.</summary>
    public async Task<PersonOrder> CreateOrder(CallPurpose purpose, CancellationToken cancellation)
    {
        var reply = await entities.Send(new ChatCommand { Owner = owner, Read = new ReadThread() }, cancellation);
        return new PersonOrder(owner, purpose, reply.Allowance.DailyBudgetMicros > 0) { Permit = Reserve, OnSettled = Settle };
    }

    private async Task Reserve(AiCall attempt)
    {
        var reserve = new Reserve { Answer = answer, Model = attempt.Model, Micros = attempt.ReservedMicros };
        day = (await entities.Send(new ChatCommand { Owner = owner, Reserve = reserve }, CancellationToken.None)).Day;
    }

    private async Task Settle(AiCall attempt)
    {
        if (day is not { } chargedDay) return;
        day = null;
        var isInDoubt = attempt.Phase == AiCallPhase.InDoubt;
        var cost = isInDoubt ? attempt.ReservedMicros : attempt.CostMicros;
        Charge.Model = attempt.Model;
        Charge.Micros += cost;
        Charge.IsUpperBound |= isInDoubt && cost > 0;
        if (cost == attempt.ReservedMicros) return;
        try
        {
            var refund = new Refund { Day = chargedDay, Micros = attempt.ReservedMicros - cost };
            await entities.Send(new ChatCommand { Owner = owner, Refund = refund }, CancellationToken.None);
        }
        catch (CallRefusedException)
        {
            // A repeated refund could count twice, so the reservation stays until the day ends.
        }
    }
}
