using System.Globalization;
using Vivim.Actors.Settings;
using Vivim.Chain.Networks;
using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Hosting;

/// <summary>Reads the settings of a new genesis that must fit its other settings.</summary>
internal static class GenesisOverrides
{
    private const string TokensKey = "genesis.tokens";
    private const string PowerKey = "genesis.voting-power";
    private const string ParametersKey = "genesis.parameters";

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static GenesisSettings Apply(GenesisSettings settings, SettingsReader reader)
    {
        var power = reader.OneOf(PowerKey, "authority", "stake", "reputation");
        reader.RequireTogether(
            PowerKey, TokensKey, power == "authority" || settings.Governance is not null, $"{power} needs tokens");
        var assignments = reader.List(ParametersKey);
        var changed = assignments.Aggregate(settings, (before, assignment) => Assign(before, assignment, reader)) with
        {
            VotingPower = GenesisFile.FindVotingPower(power) ?? GenesisFile.ProofOfAuthority,
        };
        return assignments.Count > 0 && changed.Validate() is { } problem
            ? throw reader.Wrong(ParametersKey, reader.Text(ParametersKey), $"values that fit: {problem}")
            : changed;
    }

    private static GenesisSettings Assign(GenesisSettings settings, string assignment, SettingsReader reader)
    {
        if (assignment.Split('=', StringSplitOptions.TrimEntries) is not [var name, var text]
            || ParameterRegistry.Find(name) is not { } parameter
            || !ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            || (!parameter.IsOfGovernance && value > uint.MaxValue))
        {
            throw reader.Wrong(ParametersKey, assignment, "NAME=NUMBER, with a name that `vivim gov params` lists");
        }

        reader.RequireTogether(
            ParametersKey, TokensKey, !parameter.IsOfGovernance
                || settings.Governance is not null, $"{name} needs tokens");
        var set = parameter.Set(new ParameterSet(settings.Parameters, settings.Governance ?? new()), value);
        return settings with { Parameters = set.Chain, Governance = settings.Governance is null ? null : set.Governance };
    }
}
