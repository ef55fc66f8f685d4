using Microsoft.Extensions.AI;
using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>
/// What a kind of agent looks for, and the rules by which it decides without a model. Only its tools act.
/// One instance serves all agents of its kind on a node, so it must be thread-safe.
/// </summary>
public abstract class AgentBehavior
{
    /// <summary>
    /// The kinds of task, each with its allow-list of tools. A model gets the description as its instructions.
    /// A level, if set, caps the agent's own.
    /// </summary>
    public abstract IReadOnlyList<AgentCapability> Capabilities { get; }

    /// <summary>Whether an agent uses its account on the chain before it has a task.</summary>
    internal virtual bool ObservesWithAccount => true;

    /// <summary>Looks for work. Tasks that the agent has decided before are skipped by their ids.</summary>
    /// <param name="cursor">That of the last observation whose tasks are all decided. Empty at first.</param>
    public abstract Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation);

    /// <summary>Completes a task that an operator assigns, which has only an id, capability, priority and input.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">The input does not suit the capability.</exception>
    public virtual Task<AgentTask> Prepare(AgentTask task, CancellationToken cancellation) => Task.FromResult(task);

    /// <summary>Decides a task by rules. After a temporary refusal, the next cycle tries again.</summary>
    /// <returns>At least one proposal.</returns>
    public abstract Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation);

    /// <summary>
    /// Looks up the strangers' texts that a task is about, its subject first. Models and operators get them, and the
    /// log does not keep them.
    /// </summary>
    public virtual Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<TaskText>>([]);

    /// <summary>Looks up what a person must see to approve a decision, which may reach further than its task.</summary>
    public virtual Task<IReadOnlyList<TaskText>> LoadTexts(Decision decision, CancellationToken cancellation) =>
        LoadTexts(decision.Task, cancellation);

    /// <summary>Loads the pictures that a task is about, for a model that can see them.</summary>
    public virtual Task<IReadOnlyList<DataContent>> LoadPictures(AgentTask task, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<DataContent>>([]);

    /// <summary>Whether a task stays open if the model gives no answer. Otherwise the rules' proposals settle it.</summary>
    public virtual bool NeedsVerdict(AgentTask task, IReadOnlyList<Proposal> byRules) => false;

    /// <summary>
    /// Creates the proposal through which a person decides a task that no model has. If null, they can only ask for
    /// another try.
    /// </summary>
    public virtual Proposal? HandOver(AgentTask task) => null;
}
