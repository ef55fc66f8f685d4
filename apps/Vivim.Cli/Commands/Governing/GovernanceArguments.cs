using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Output;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary>Reads amounts, ids and parameter values as people type them.</summary>
internal static class GovernanceArguments
{
    private const string AmountForm = "VIV with at most six decimals, such as 12.5";

    public static Argument<ulong> Amount() =>
        new("VIV") { Description = "The amount, such as 12.5", CustomParser = ParseAmount };

    public static Option<ulong?> AmountOption(string name, string description) =>
        new(name) { Description = description, HelpName = "VIV", CustomParser = result => ParseAmount(result) };

    public static Option<ulong?> Fee() =>
        AmountOption("--fee", "A higher fee than the chain's minimum, to enter a full block first");

    public static Argument<ulong> ProposalId() => new("ID")
    {
        Description = "The proposal's number",
        CustomParser = static result =>
        {
            var text = result.Tokens[0].Value;
            if (ParseCount(text.TrimStart('#')) is > 0 and var id) return id;
            result.AddError($"'{text}' is not a proposal's number; see: vivim gov list");
            return 0;
        },
    };

    public static Argument<Did> Validator() => new("VALIDATOR")
    {
        Description = "Its did:key, as `vivim stake candidates` lists it",
        CustomParser = static result => ValidatorCommands.ParseKey(result.Tokens[0].Value, result),
    };

    /// <summary>Reads a percentage as parts per million. The sign is required, so that nobody mistakes the unit.</summary>
    public static ulong ParseShare(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if ((text == "0" ? 0 : ParsePercent(text)) is { } ppm) return ppm;
        result.AddError($"'{text}' is not a share: write a percentage, such as 5% or 2.5%");
        return 0;
    }

    /// <summary>Reads a source of voting power, and returns its name in a genesis.</summary>
    public static string ParseVotingPower(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (GenesisFile.FindVotingPower(text) is { } name) return name;
        result.AddError($"'{text}' is not authority, stake or reputation");
        return "";
    }

    /// <summary>Reads <c>WHO=VIV</c>.</summary>
    /// <exception cref="CommandFailedException">The text has another form.</exception>
    public static (string Who, ulong Amount) ParsePayment(string text)
    {
        var split = text.LastIndexOf('=');
        return split > 0 && TokenAmount.Parse(text[(split + 1)..]) is { } amount
            ? (text[..split], amount)
            : throw new CommandFailedException("BAD_AMOUNT", $"'{text}' is not a recipient, '=', and {AmountForm}");
    }

    /// <summary>Reads <c>NAME=VALUE</c>.</summary>
    /// <exception cref="CommandFailedException">The text has another form.</exception>
    public static V1.WorkerSettingEntry ParseWorkerSetting(string text) => text.Split('=', 2) is [var name, var value]
        ? new() { Name = name, Value = ParseValue(name, WorkerSetting.GetUnit(name), value) }
        : throw new CommandFailedException("BAD_PARAMETER", $"'{text}' is not NAME=VALUE, such as priority=7");

    /// <summary>Whether a typed name means a parameter. Case, hyphens and underscores do not matter.</summary>
    public static bool IsNameOf(string typed, string parameter) =>
        typed.Replace("-", "").Replace("_", "").Equals(parameter, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Reads a value with its unit, or as a plain number in the unit that its name says. Tokens are in VIV.
    /// </summary>
    /// <exception cref="CommandFailedException">The text is no such value.</exception>
    public static ulong ParseValue(string name, V1.ParameterUnit unit, string text)
    {
        var (value, form) = unit switch
        {
            V1.ParameterUnit.Tokens => (TokenAmount.Parse(text), AmountForm),
            V1.ParameterUnit.Milliseconds =>
                (ParseCount(text) ?? ParseMilliseconds(text), "a duration, such as 500ms, 90s or 3d"),
            V1.ParameterUnit.PartsPerMillion =>
                (ParseCount(text) ?? ParsePercent(text), "a share, such as 33.4% or 334000"),
            V1.ParameterUnit.Bytes => (ParseCount(text) ?? (ulong?)Quantity.ParseBytes(text), "a size, such as 4MiB"),
            _ => (ParseCount(text), "a whole number"),
        };
        return value ?? throw new CommandFailedException("BAD_PARAMETER", $"{name} takes {form}, not '{text}'");
    }

    public static ulong ParseAmount(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (TokenAmount.Parse(text) is { } units) return units;
        result.AddError(
            $"'{text}' is not an amount: write {AmountForm}, up to {TokenAmount.Format(TokenAmount.MaxSupply)}");
        return 0;
    }

    /// <summary>A comma must separate thousands, so that a decimal comma is refused rather than misread.</summary>
    private static ulong? ParseCount(string text) =>
        ulong.TryParse(text, NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out var count)
        && (!text.Contains(',') || text == count.ToString("N0", CultureInfo.InvariantCulture))
            ? count
            : null;

    private static ulong? ParseMilliseconds(string text) =>
        Quantity.ParseDuration(text) is { } duration ? (ulong)(duration.Ticks / TimeSpan.TicksPerMillisecond) : null;

    private static ulong? ParsePercent(string text) =>
        text.EndsWith('%')
        && decimal.TryParse(
            text[..^1].TrimEnd(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent)
        && percent <= 100
        && decimal.IsInteger(percent * 10_000)
            ? (ulong)(percent * 10_000)
            : null;
}
