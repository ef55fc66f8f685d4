using Vivim.Protocol.Transactions;
using Vivim.Simulator.Nodes;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Clients;

/// <summary>
/// Plays a story against the correct nodes, and checks each outcome. A step goes only to a node that has executed all steps before it.
/// </summary>
internal sealed class Cast
{
    private const int Pause = 120;

    private readonly World world;
    private readonly SeededRandom random;
    private readonly List<Node> nodes;
    private readonly Queue<Step> steps;
    private Transaction? lastIncluded;

    /// <param name="hosts">Nodes to send to: those that are validators all the time.</param>
    public Cast(World world, Story story, int hosts)
    {
        this.world = world;
        random = world.Stream(6);
        nodes = [.. world.Nodes.Take(hosts).Where(node => node.Traitor is null)];
        steps = new Queue<Step>(story.Steps);
        world.Agenda.After(Pause, Act);
    }

    public bool IsDone => steps.Count == 0;

    private void Act()
    {
        var node = random.Pick(nodes);
        if (node.IsUp && (lastIncluded is null || node.Ledger.IsCommitted(lastIncluded.Id))) Play(steps.Peek(), node);
        if (!IsDone) world.Agenda.After(random.Between(Pause / 2, Pause), Act);
    }

    private void Play(Step step, Node node)
    {
        var transaction = step.Transaction;
        if (step.Code is null)
        {
            // A refusal comes at once. An admission would first wait for the disk.
            var isRefused = false;
            node.Pool.Submit(transaction, submission => isRefused = submission == Submission.Refused);
            if (!isRefused) throw new ViolationException("rules", $"n{node.Index} admits a forbidden step: {step.What}");
            steps.Dequeue();
        }
        else if (node.Ledger.CodeOf(transaction.Id) is { } code)
        {
            if (code != step.Code) throw new ViolationException("rules", $"n{node.Index} gives {code}, not {step.Code}: {step.What}");
            lastIncluded = steps.Dequeue().Transaction;
        }
        else
        {
            world.Oracle.Acknowledgements.Submitted(transaction.Id, transaction.ExpiryHeight);
            node.Pool.Submit(transaction, static _ => { });
        }
    }
}
