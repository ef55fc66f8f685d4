using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Definitions;

/// <summary>Reads the section <c>agents.NAME</c>. Each method throws <see cref="SettingsException"/>.</summary>
internal sealed class AgentSection(SettingsReader reader, string name)
{
    /// <summary>The most characters of an agent's instructions, and of an assigned task.</summary>
    public const int MaxTextLength = 4_000;

    public const string Section = "agents";

    private const int MaxNameLength = AgentDefinition.MaxNameLength;
    private const int MaxAboutLength = 500;

    private static readonly string NameRule = $"a letter, and then up to {MaxNameLength - 1} letters, digits, '-' or '_'";

    private static readonly Dictionary<string, AutonomyLevel> Levels = Enum.GetValues<AutonomyLevel>()
        .Where(level => level != AutonomyLevel.Unspecified)
        .ToDictionary(level => KebabCase.Of($"{level}"));

    public static void ValidateName(string name)
    {
        if (IsName(name) && !name.Contains('.', StringComparison.Ordinal) && name != "defaults") return;
        throw new SettingsException($"vivim.{Section}.{name}: an agent's name is {NameRule}, and not \"defaults\"");
    }

    /// <summary>Creates the exception for an invalid setting.</summary>
    public SettingsException Reject(string setting, string allowed) =>
        reader.Wrong(Key(setting), PrintableText.Of(reader.Text(Key(setting)), 200), allowed);

    /// <param name="behaviors">The names of the node's behaviors.</param>
    /// <param name="listTools">Lists the names of the tools that an operator can grant.</param>
    public AgentDefinition Read(string[] behaviors, Func<IReadOnlyCollection<string>> listTools)
    {
        if (!ReadList("capabilities").TrueForAll(IsName)) throw Reject("capabilities", $"names of {NameRule}");
        var instructions = reader.Text(Key("instructions")).Trim();
        if (instructions.Length > MaxTextLength) throw Reject("instructions", $"at most {MaxTextLength} characters");

        var definition = new AgentDefinition(name)
        {
            Behavior = reader.OneOf(Key("behavior"), behaviors),
            Level = Levels[reader.OneOf(Key("level"), [.. Levels.Keys])],
            Interval = ReadDuration("interval"),
            Instructions = instructions,
            Tools = ReadTools("tools", listTools),
            Capabilities = ReadList("capabilities"),
            CriticalTools = ReadTools("critical-tools", listTools),
            IsOnDemand = reader.Flag(Key("on-demand")),
            Model = ReadModel(),
            DailyBudgetMicros = reader.DailyBudget(Key("budget")),
            MaxTokens = (uint)reader.Number(Key("max-tokens"), 1, 10_000_000),
            MaxActsPerHour = (int)reader.Number(Key("max-acts-per-hour"), 0, 1_000_000),
            Weight = (uint)reader.Number(Key("weight"), 1, 1_000),
            ApprovalTimeoutMs = (long)ReadDuration("approval-timeout").TotalMilliseconds,
            VoteTimeoutMs = (long)ReadDuration("vote-timeout").TotalMilliseconds,
            DelayMs = (long)ReadDuration("delay").TotalMilliseconds,
            WakesOn = ReadEvents(),
            Autostart = ReadAutostart(),
            MaxSteps = (int)reader.Number(Key("max-steps"), 1, 50),
            MaxTurns = (int)reader.Number(Key("max-turns"), 1, 1_000),
            DisplayName = ReadLine("display-name", Document.MaxNameLength) is { Length: > 0 } given ? given : name,
            About = ReadLine("about", MaxAboutLength),
        };
        if (definition is { WakesOn.IsEmpty: true } or { IsCustom: true, IsOnDemand: false }) return definition;

        // The defaults' events are meant for the agents that can have some.
        return Key("wakes-on") == $"{Section}.defaults.wakes-on"
            ? definition with { WakesOn = WakeEvents.None }
            : throw Reject("wakes-on", "no event, unless the behavior is custom and on-demand is false");
    }

    private static bool IsName(string text) => ChosenName.IsValid(text, MaxNameLength) && char.IsAsciiLetter(text[0]);

    private string Key(string setting) => reader.ResolveInherited(Section, name, setting);

    private List<string> ReadList(string setting) => [.. reader.List(Key(setting)).Distinct()];

    private WakeEvents ReadEvents()
    {
        try
        {
            return WakeEvents.Parse(reader.List(Key("wakes-on")));
        }
        catch (FormatException e)
        {
            throw Reject("wakes-on", PrintableText.Of(e.Message));
        }
    }

    /// <summary>A server's tool counts by its form alone, so that a definition outlasts the tool's absence.</summary>
    private List<string> ReadTools(string setting, Func<IReadOnlyCollection<string>> listAllowed) =>
        ReadList(setting) is var chosen && chosen.TrueForAll(tool => ServerToolName.IsValid(tool) || listAllowed().Contains(tool))
            ? chosen
            : throw Reject(setting, $"{string.Join(", ", listAllowed())}, or a server's tool as SERVER__TOOL");

    private string ReadLine(string setting, int maxLength) =>
        reader.Text(Key(setting)).Trim() is var line && line.Length <= maxLength && PrintableText.Of(line) == line
            ? line
            : throw Reject(setting, $"one line of at most {maxLength} printable characters");

    private TimeSpan ReadDuration(string setting) =>
        reader.Duration(Key(setting), TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(14));

    private Autostart ReadAutostart() =>
        reader.OneOf(Key("autostart"), "on", "off", "public", "true", "false", "yes", "no") switch
        {
            "public" => Autostart.Public,
            _ => reader.Flag(Key("autostart")) ? Autostart.On : Autostart.Off,
        };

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
