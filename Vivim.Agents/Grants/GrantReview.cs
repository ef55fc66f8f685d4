using Vivim.Agents.Decisions;
using Vivim.Agents.Oversight;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.WebPush.Sources;

namespace Vivim.Agents.Grants;

/// <summary>
/// Lets a person read, approve and deny what their clients ask for, as grants.proto describes.
/// Another person's decision is DECISION_UNKNOWN. Thread-safe.
/// </summary>
public sealed class GrantReview : IApprovalRequests
{
    /// <summary>A page ends after the decision that brings its arguments to this length.</summary>
    private const int PageCharacters = 1 << 20;

    private readonly GrantRuntime runtime;

    internal GrantReview(GrantRuntime runtime) => this.runtime = runtime;

    /// <summary>Lists a person's decisions, newest first.</summary>
    public Task<ListGrantDecisionsResponse> List(
        ListGrantDecisionsRequest request, Did owner, CancellationToken cancellation) =>
        runtime.Store.ReadForCaller(tables => ReadPage(tables, request, $"{owner}"), cancellation);

    /// <summary>Shows one decision.</summary>
    public Task<GrantDecision> Get(long id, Did owner, CancellationToken cancellation) =>
        runtime.Store.ReadForCaller(tables => Describe(tables, RequireOwn(tables, id, $"{owner}")), cancellation);

    /// <inheritdoc/>
    public Task<AskedOwners> ListAskedOwners(long after, CancellationToken cancellation) => runtime.Agents.Store.Read(
        tables =>
        {
            var head = tables.Log.Head.Sequence;
            return new AskedOwners(head > after ? tables.Requests.ListAskedOwners(after, head) : [], head);
        },
        cancellation);

    /// <summary>Permits one run of a call.</summary>
    /// <param name="device">The device that approves, or null for the signing key. It must be permitted the act itself.</param>
    /// <exception cref="CallRefusedException">DECISION_CONFLICT or SIGNER_NOT_AUTHORIZED.</exception>
    public async Task<GrantDecision> Approve(
        ApproveGrantDecisionRequest request, Did owner, Device? device, CancellationToken cancellation)
    {
        var tool = (await Get(request.Id, owner, cancellation)).Decision.Call.Tool;
        var needsMessages = GrantPermissions.DerivePurpose([tool]) == Device.AgentMessagesPurpose;
        if (device is not null
            && (GrantPermissions.Derive([tool]).Except(device.Permissions).Any() || (needsMessages && !device.UsesMessages)))
        {
            throw ErrorReason.SignerNotAuthorized.Because(
                $"this device may not do what {tool} does, so it cannot approve it");
        }

        var approved = await runtime.Agents.Store.Write(tables =>
        {
            var decision = RequireOwn(tables, request.Id, $"{owner}");
            Approve(tables, decision, request.Digest, by: $"{owner}");
            return Describe(tables, decision);
        });
        runtime.Agents.Region.Wake(approved.Decision.Agent);
        return approved;
    }

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    /// <exception cref="CallRefusedException">DECISION_CONFLICT.</exception>
    public Task<GrantDecision> Deny(long id, Did owner) => runtime.Agents.Store.Write(tables =>
    {
        var decision = RequireOwn(tables, id, $"{owner}");
        Deny(tables, decision, by: $"{owner}");
        return Describe(tables, decision);
    });

    /// <summary>Applies what a client says that its user has answered. Only the first answer counts.</summary>
    /// <param name="isApproved">Null without an explicit answer.</param>
    internal async Task<Decision> AnswerInClient(long id, string owner, bool? isApproved)
    {
        var by = GrantApprovals.NameClientOf(owner);
        var answered = await runtime.Agents.Store.Write(tables =>
        {
            var decision = RequireOwn(tables, id, owner);
            if (!new DecisionStatus(decision).AcceptsClientApproval) return decision;
            switch (isApproved)
            {
                case null:
                    LeaveToOwner(tables, decision, "the client has brought no explicit answer");
                    break;
                case false:
                    Deny(tables, decision, by);
                    break;
                // The same call may have waited twice, under two idempotency keys.
                case true when tables.Decisions.FindObjection(decision) is { } denied:
                    LeaveToOwner(tables, decision, $"the same act was denied in decision {denied.Id}");
                    break;
                default:
                    Approve(tables, decision, decision.Digest, by);
                    break;
            }

            return decision;
        });
        if (answered.State == DecisionState.Scheduled) runtime.Agents.Region.Wake(answered.Agent);
        return answered;
    }

    private void Approve(AgentTables tables, Decision decision, string digest, string by)
    {
        if (tables.Grants.Find(decision.Agent)?.IsLive(tables.NowMs) != true)
        {
            throw decision.Conflict("its grant has ended");
        }

        var approval = new DecisionApproval
        {
            By = by,
            Digest = digest,
            ExpiresMs = tables.NowMs + runtime.Settings.ApprovalTimeoutMs,
        };
        // Every act is idempotent, so a decision in doubt needs no further confirmation.
        decision.Approve(approval, decision.Attempts + 1, tables.NowMs);
        decision.Feedback = new DecisionFeedback { By = by, Good = true, AtMs = tables.NowMs };
        tables.Decisions.Save(decision, by, $"approved {approval.DescribeSource()}");
    }

    private static void Deny(AgentTables tables, Decision decision, string by)
    {
        decision.Deny(decision.Attempts > 0 ? "closed by the user; the act may have happened" : "denied by the user");
        // The objection makes the same call need the owner's key at every level.
        decision.Feedback = new DecisionFeedback { By = by, AtMs = tables.NowMs };
        tables.Decisions.Save(decision, by);
        tables.Requests.EraseClosed();
    }

    private static void LeaveToOwner(AgentTables tables, Decision decision, string reason)
    {
        decision.Level = AutonomyLevel.Manual;
        decision.Note = $"{reason}, so only the user's own key can approve";
        tables.Decisions.Save(decision);
    }

    private static ListGrantDecisionsResponse ReadPage(AgentTables tables, ListGrantDecisionsRequest request, string owner)
    {
        var page = new ListGrantDecisionsResponse();
        var characters = 0;
        foreach (var id in tables.Requests.List(owner, request, RequestFields.ValidateLimit(request.Limit)))
        {
            page.Decisions.Add(Describe(tables, tables.Decisions.Require(id)));
            characters += page.Decisions[^1].Arguments.Length;
            if (characters >= PageCharacters) break;
        }

        return page;
    }

    private static Decision RequireOwn(AgentTables tables, long id, string owner) => tables.Requests.IsOwnedBy(id, owner)
        ? tables.Decisions.Require(id)
        : throw ErrorReason.DecisionUnknown.Because($"your clients have made no decision {id}; see: vivim mcp log");

    private static GrantDecision Describe(AgentTables tables, Decision decision) => new()
    {
        Decision = decision,
        Grant = tables.Grants.Find(decision.Agent)?.Grant.Name ?? "",
        Arguments = tables.Requests.FindArguments(decision.Agent, decision.Digest) ?? "",
    };
}
