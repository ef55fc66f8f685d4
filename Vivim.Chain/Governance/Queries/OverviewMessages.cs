using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Queries;

/// <summary>The parameters, the supply and what is scheduled, as the API shows them.</summary>
internal static class OverviewMessages
{
    public static V1.GetGovernanceResponse Describe(IStateReader state, ChainTip tip)
    {
        var system = tip.System;
        var all = new ParameterSet(system.Parameters, system.Governance ?? new GovernanceParameters());
        var listed = ParameterRegistry.All.Where(parameter => system.Governance is not null || !parameter.IsOfGovernance);
        var answer = new V1.GetGovernanceResponse
        {
            Height = tip.Height,
            TimeMs = tip.TimeMs,
            RulesVersion = system.RulesVersion,
            Parameters = { listed.Select(parameter => Describe(parameter, all)) },
        };
        if (system.Governance is not { } governance || TreasuryRecord.Read(state) is not { } treasury)
        {
            answer.ActivationHint = tip.Rules().ExplainMissingTokens();
            return answer;
        }

        answer.HasTokens = true;
        answer.Epoch = governance.GetEpoch(tip.NextSlot);
        answer.Supply = treasury.Supply;
        answer.Treasury = treasury.Balance;
        answer.Spendable = treasury.GetSpendable(tip.TimeMs, governance);
        answer.NextDeposit = ProposalIndex.Read(state).GetDeposit(governance);
        answer.MinFee = governance.MinFee;
        answer.Scheduled.AddRange(ParameterSchedule.Read(state).Select(Describe));
        answer.Upgrade = system.Upgrade is { } plan ? Describe(plan, state, tip) : null;
        return answer;
    }

    private static V1.ParameterEntry Describe(Parameter parameter, ParameterSet all) => new()
    {
        Name = parameter.Name,
        Description = parameter.Description,
        Unit = parameter.Unit,
        Value = parameter.Get(all),
        Min = parameter.IsFixed ? parameter.Get(all) : parameter.GetMin(all.Governance),
        Max = parameter.IsFixed ? parameter.Get(all) : parameter.Max,
        IsFixed = parameter.IsFixed,
        NeedsSupermajority = parameter is { IsOfGovernance: true, IsFixed: false },
    };

    private static V1.ScheduledChange Describe(ScheduledChange change) =>
        new() { ProposalId = change.ProposalId, Name = change.Name, Value = change.Value, Height = change.Height };

    private static V1.PlannedUpgrade Describe(UpgradePlan plan, IStateReader state, ChainTip tip)
    {
        var validators = tip.NextValidators;
        var signalled = validators.List().Where(validator => plan.IsSignalledBy(state, validator.Key)).ToList();
        return new V1.PlannedUpgrade
        {
            ProposalId = plan.ProposalId,
            Version = plan.Version,
            Height = tip.GetEarliestHeight(plan.Slot),
            Postponements = plan.Postponements,
            Signals = { signalled.Select(validator => Did.OfKey(validator.Key).ToString()) },
            SignalledPower = signalled.Aggregate(0UL, (sum, validator) => sum + validator.Power),
            NeededPower = UpgradePlan.GetNeededPower(validators),
            IsSupported = plan.Version <= tip.NewestRules,
        };
    }
}
