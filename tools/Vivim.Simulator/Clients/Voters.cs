using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Keys;
using Vivim.Simulator.Nodes;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Clients;

/// <summary>
/// The people behind the correct validators, on a chain with tokens. Each sends one drawn action after another, to any
/// correct node, again and again until the chain has it.
/// </summary>
internal sealed class Voters
{
    private const int Pause = 100;
    private const ulong GovernanceActions = 30;

    /// <summary>Enough for a slash and its appeal, one after the other.</summary>
    private const ulong StakeActions = 60;

    private const ulong ExpiryHeight = 5_000;

    private readonly World world;
    private readonly SeededRandom random;
    private readonly List<Node> nodes;
    private readonly Func<PublicKey, long, Protocol.V1.TransactionBody> draw;
    private readonly ulong actionsEach;
    private int active;

    /// <param name="isCalm">If so, every candidate has a node, because an absent proposer costs a round.</param>
    public Voters(World world, GovernanceModel model, int validators, bool hasStake, bool isCalm)
    {
        this.world = world;
        random = world.Stream(7);
        nodes = [.. world.Nodes.Take(validators).Where(node => node.Traitor is null)];
        var keys = world.Keys.Take(validators).Select(key => key.PublicKey).ToList();
        var absent = Enumerable.Range(world.Keys.Count, hasStake && !isCalm ? random.Below(5) : 0).Select(ValidatorKeys.Real);
        draw = hasStake
            ? new StakeTraffic(model, keys, keys.FindAll(world.Oracle.IsLiar), random) { AbsentKeys = [.. absent] }.Draw
            : new GovernanceTraffic(model, keys, random).Draw;
        actionsEach = hasStake ? StakeActions : GovernanceActions;
        active = nodes.Count;
        foreach (var node in nodes) world.Agenda.After(Pause, () => Begin(ValidatorKeys.Real(node.Index), nonce: 0));
    }

    public bool IsDone => active == 0;

    private void Begin(SigningKey key, ulong nonce)
    {
        if (nonce == actionsEach)
        {
            active--;
            return;
        }

        var body = draw(key.PublicKey, world.Time);
        body.ChainId = Traffic.ChainId;
        body.Sender = Did.OfKey(key.PublicKey).ToString();
        body.Nonce = nonce;
        body.ExpiryHeight = ExpiryHeight;
        if (!Transaction.TryDecode(TransactionEnvelope.Sign(body, key), out var transaction, out var refusal))
        {
            throw new InvalidOperationException(refusal.Message);
        }

        world.Remember(transaction);
        world.Oracle.Acknowledgements.Submitted(transaction.Id, ExpiryHeight);
        Send(key, transaction);
    }

    private void Send(SigningKey key, Transaction transaction)
    {
        var acknowledgements = world.Oracle.Acknowledgements;
        if (acknowledgements.IsCommitted(transaction.Id))
        {
            Begin(key, transaction.Nonce + 1);
            return;
        }

        var node = random.Pick(nodes);
        if (node.IsUp)
        {
            node.Pool.Submit(transaction, submission =>
            {
                if (submission == Submission.Acknowledged) acknowledgements.Acknowledged(transaction.Id);
            });
        }

        world.Agenda.After(random.Between(Pause / 2, Pause), () => Send(key, transaction));
    }
}
