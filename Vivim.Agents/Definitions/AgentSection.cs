using Vivim.Actors.Settings;
using Vivim.Ai.Calls;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Definitions;

/// <summary>Reads the section <c>agents.NAME</c>. Each method throws <see cref="SettingsException"/>.</summary>
internal sealed class AgentSection(SettingsReader reader, string name)
{
    /// <summary>The most characters of an agent's instructions, and of an assigned task.</summary>
    public const int MaxTextLength = 4_000;

    private const string Section = "agents";
    private const int MaxNameLength = AgentDefinition.MaxNameLength;

    private static readonly Dictionary<string, AutonomyLevel> Levels = Enum.GetValues<AutonomyLevel>()
        .Where(level => level != AutonomyLevel.Unspecified)
        .ToDictionary(level => KebabCase.Of($"{level}"));

    /// <summary>Reads all agents, ordered by name.</summary>
    public static List<AgentDefinition> ReadAll(SettingsReader reader, params string[] behaviors) =>
        [.. reader.ListSections(Section).Select(name => new AgentSection(reader, name).Read(behaviors))];

    /// <summary>Creates the exception for an invalid setting.</summary>
    public SettingsException Reject(string setting, string allowed) =>
        reader.Wrong(Key(setting), PrintableText.Of(reader.Text(Key(setting)), 200), allowed);

    /// <param name="behaviors">The names of the node's behaviors.</param>
    public AgentDefinition Read(string[] behaviors)
    {
        var nameRule = $"a letter, and then up to {MaxNameLength - 1} letters, digits, '-' or '_'";
        if (!IsName(name)) throw new SettingsException($"vivim.{Section}.{name}: an agent's name is {nameRule}");
        if (!ReadList("capabilities").TrueForAll(IsName)) throw Reject("capabilities", $"names of {nameRule}");
        var instructions = reader.Text(Key("instructions")).Trim();
        if (instructions.Length > MaxTextLength) throw Reject("instructions", $"at most {MaxTextLength} characters");

        return new AgentDefinition(name)
        {
            Behavior = reader.OneOf(Key("behavior"), behaviors),
            Level = Levels[reader.OneOf(Key("level"), [.. Levels.Keys])],
            Interval = ReadDuration("interval"),
            Instructions = instructions,
            Tools = ReadList("tools"),
            Capabilities = ReadList("capabilities"),
            CriticalTools = ReadList("critical-tools"),
            IsOnDemand = reader.Flag(Key("on-demand")),
            Model = ReadModel(),
            DailyBudgetMicros = reader.DailyBudget(Key("budget")),
            MaxTokens = (uint)reader.Number(Key("max-tokens"), 1, 10_000_000),
            MaxActsPerHour = (int)reader.Number(Key("max-acts-per-hour"), 0, 1_000_000),
            Weight = (uint)reader.Number(Key("weight"), 1, 1_000),
            ApprovalTimeoutMs = (long)ReadDuration("approval-timeout").TotalMilliseconds,
            VoteTimeoutMs = (long)ReadDuration("vote-timeout").TotalMilliseconds,
            DelayMs = (long)ReadDuration("delay").TotalMilliseconds,
        };
    }

    private static bool IsName(string text) => ChosenName.IsValid(text, MaxNameLength) && char.IsAsciiLetter(text[0]);

    private string Key(string setting) => reader.ResolveInherited(Section, name, setting);

    private List<string> ReadList(string setting) => [.. reader.List(Key(setting)).Distinct()];

    private TimeSpan ReadDuration(string setting) =>
        reader.Duration(Key(setting), TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(14));

    private string ReadModel()
    {
        try
        {
            return string.Join(',', new CallOrder(reader.Text(Key("model")), Caller: "", CallPurpose.Agent).Models);
        }
        catch (CallRefusedException e)
        {
            throw Reject("model", $"auto, {AgentDefinition.Rules}, or {e.Message}");
        }
    }
}
