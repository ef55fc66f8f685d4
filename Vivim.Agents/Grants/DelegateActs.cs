using System.Text.Json;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Grants;

/// <summary>Turns a client's calls into logged decisions, and waits for their outcomes.</summary>
internal sealed class DelegateActs(GrantRuntime runtime, GrantRecord record, Reader reader)
{
    private const string Stopped = "the node's operator has stopped all agents";

    /// <summary>Most clients give a request a minute.</summary>
    private static readonly TimeSpan OutcomeTimeout = TimeSpan.FromSeconds(45);

    /// <summary>A signal can be lost, so a wait also reads the decision this often.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private string Id => record.Grant.Id;

    /// <summary>Logs a call and routes it through the approval gate, unless it is a retry.</summary>
    /// <exception cref="CallRefusedException">GRANT_LIMITED, AGENTS_STOPPED or DECISION_CONFLICT.</exception>
    public async Task<DecisionStatus> Propose(DelegateRequest request, CancellationToken cancellation)
    {
        var proposal =
            new Proposal(request.ToLoggedCall(record), "the client asks for it", Confidence: 1) { DecidedBy = "client" };
        var agent = new DelegateProfile(runtime, record).Create();
        var decision = agent.Draft(request.ToTask(record), proposal);
        var undone = await FindUndone(request, decision.Task, cancellation);
        var status = await runtime.Agents.Store.Write(tables =>
            FindOriginal(tables, request, decision) is { } original && original.Id != undone
                ? new DecisionStatus(original, IsRetry: true)
                : new DecisionStatus(Record(tables, agent, request, decision)));
        if (status.Decision.State == DecisionState.Scheduled) runtime.Agents.Region.Wake(Id);
        return status;
    }

    /// <summary>Waits while a decision is running or about to run. It goes on if the caller does not.</summary>
    public async Task<DecisionStatus> AwaitOutcome(DecisionStatus status, CancellationToken cancellation)
    {
        var clock = runtime.Agents.Clock;
        var startedAt = clock.GetTimestamp();
        while (IsImminent(status.Decision) && clock.GetElapsedTime(startedAt) < OutcomeTimeout)
        {
            using var listener = runtime.Outcomes.Listen(status.Decision.Digest);
            status = status with { Decision = await Read(status.Decision.Id, cancellation) };
            if (!IsImminent(status.Decision) || runtime.Agents.Stopping.IsCancellationRequested) break;
            if (await runtime.Store.ReadForCaller(tables => tables.Agents.ReadStop().Stopped, cancellation))
            {
                throw ErrorReason.AgentsStopped.Because(
                    $"{Stopped}, so decision {status.Decision.Id} waits until they resume");
            }

            await listener.Signalled.WaitAsync(PollInterval, clock, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        return status;
    }

    /// <summary>Reads a decision of this grant.</summary>
    /// <exception cref="CallRefusedException">DECISION_UNKNOWN.</exception>
    public Task<Decision> Read(long id, CancellationToken cancellation) => runtime.Store.ReadForCaller(
        tables =>
        {
            var decision = tables.Requests.IsOwnedBy(id, record.Grant.Owner) ? tables.Decisions.Require(id) : null;
            return decision?.Agent == Id
                ? decision
                : throw ErrorReason.DecisionUnknown.Because($"this client has made no decision {id}");
        },
        cancellation);

    private bool IsImminent(Decision decision) => decision.State == DecisionState.Started
        || (decision.State == DecisionState.Scheduled && decision.DueMs - runtime.NowMs < PollInterval.TotalMilliseconds);

    /// <summary>Returns the id of the same call's last decision, if its act has been taken back since.</summary>
    private async Task<long?> FindUndone(DelegateRequest request, AgentTask task, CancellationToken cancellation)
    {
        if (request.Key.Length > 0 || request.Tool.IsInEffect is not { } isInEffect) return null;
        var earlier = await runtime.Store.ReadForCaller(tables => tables.Decisions.FindLatest(Id, task.Id), cancellation);
        if (earlier?.State != DecisionState.Done) return null;
        var call = new SocialCall(reader, request.Arguments);
        return await isInEffect(call, JsonElement.Parse(earlier.Result), cancellation) ? null : earlier.Id;
    }

    /// <summary>Finds the decision of which a call is a retry.</summary>
    private Decision? FindOriginal(AgentTables tables, DelegateRequest request, Decision decision)
    {
        if (tables.Decisions.FindLatest(Id, decision.Task.Id) is not { } earlier) return null;
        if (request.Key.Length > 0)
        {
            return earlier.Call.Equals(decision.Call)
                ? earlier
                : throw earlier.Conflict($"it has used this {DelegateRequest.KeyArgument} for other arguments");
        }

        // After follow and unfollow, another follow is meant, even while the first two still wait.
        var contrary = request.Reverse() is { } reverse
            ? tables.Decisions.FindLatest(Id, reverse.ToTask(record).Id)
            : null;
        var isSuperseded = contrary is not null && contrary.Id > earlier.Id && contrary.IsOpen();
        return GrantCore.IsRetry(earlier, tables.NowMs) && !isSuperseded ? earlier : null;
    }

    private Decision Record(AgentTables tables, AgentProfile agent, DelegateRequest request, Decision decision)
    {
        var current = GrantCore.RequireLive(tables.Grants.Find(Id), tables.NowMs);
        var owner = current.Grant.Owner;
        if (tables.Agents.ReadStop().Stopped)
        {
            throw ErrorReason.AgentsStopped.Because($"{Stopped}, so clients can only read for now");
        }

        GrantCore.RequireRoom([.. tables.Requests.MeasureOpen(owner), request.Json.Length]);
        GrantCore.CountAct(current, tables.Grants.List(owner), runtime.Settings.MaxActsPerHour, tables.NowMs);
        tables.Grants.Save(current);
        if (!tables.Agents.Get(Id).Running) StartDelegate(tables);

        tables.Decisions.Identify(decision);

        // A client must not wear a denial down by asking again.
        if (tables.Decisions.FindObjection(decision) is not null) decision.Level = AutonomyLevel.Manual;
        new ApprovalGate(tables, agent).Admit(decision);
        tables.Decisions.Save(decision);
        tables.Requests.Add(decision, owner, request.Json);
        return decision;
    }

    /// <summary>A grant enters the log with its first act, so that making and revoking grants cannot fill it.</summary>
    private void StartDelegate(AgentTables tables)
    {
        var grant = record.Grant;
        tables.Agents.Update(Id, agent =>
        {
            agent.Running = true;
            agent.Owner = grant.Owner;
        });
        tables.Log.Append(new()
        {
            Kind = DecisionLogKind.AgentStarted,
            Agent = Id,
            By = grant.Owner,
            Detail = $"as the device {grant.Name}, {grant.Device}, with the tools {string.Join(", ", grant.Tools)}",
        });
    }
}
