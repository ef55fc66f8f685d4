using System.CommandLine;
using System.CommandLine.Completions;
using System.Reflection;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Google.Protobuf;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Architecture;

/// <summary>Proto, code, HOCON, the command line and the glossary have one name for each thing (docs/glossary.md).</summary>
public sealed class WordsTests
{
    private static readonly Command[] Commands = [.. Tree(new VivimCommand(new KeyStore("unused"), TextWriter.Null, TextWriter.Null).Root)];

    private static readonly HoconValue Settings =
        ConfigurationFactory.ParseString(File.ReadAllText(Repository.PathOf("hocon", "vivim.conf"))).GetValue("vivim");

    /// <summary>The public types and their members, which include the code that the .proto files generate.</summary>
    private static readonly MemberInfo[] Code =
    [
        .. CompiledCode.Reflected().Where(type => type.IsVisible)
            .SelectMany(type => type.GetMembers().Where(member => member.DeclaringType == type).Append(type))
            .Where(member => member.Name.All(char.IsAsciiLetterOrDigit)),
    ];

    /// <summary>Every name, in kebab case.</summary>
    private static IEnumerable<string> Names =>
    [
        .. Code.Select(member => KebabCase.Of(member.Name)),
        .. Keys(Settings),
        .. Commands.Skip(1).SelectMany(command => command.Options.Select(option => option.Name.TrimStart('-')).Append(command.Name)),
    ];

    [Theory]
    [InlineData("tasks", "--phase", typeof(V1.TaskPhase))]
    [InlineData("resolve", "DECISION", typeof(V1.TaskDecision))]
    [InlineData("tail", "--level", typeof(V1.LogLevel))]
    [InlineData("watch", "--kind", typeof(V1.SupervisionKind))]
    public void The_command_line_offers_the_words_of_the_proto_enum(string command, string name, Type words)
    {
        var symbol = Commands.Where(c => c.Name == command).SelectMany(c => c.Children).Single(child => child.Name == name);

        Assert.Equal(
            Enum.GetNames(words).Except(["Unspecified"]).Select(KebabCase.Of).Order(),
            symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label).Order());
    }

    /// <summary>A worker type reads the section of its own name, so the sections are the list of types.</summary>
    [Fact]
    public void The_glossary_defines_every_worker_type()
    {
        var terms = File.ReadLines(Repository.PathOf("docs", "glossary.md")).Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .Select(row => row.Split('|')[1].Trim().Replace(' ', '-'));

        Assert.Equal(["defaults"], Settings.GetChildObject("workers").GetObject().Items.Keys.Except(terms));
    }

    [Fact]
    public void No_name_is_one_word_here_and_two_words_there() => Assert.Empty(
        Names.Distinct().GroupBy(name => name.Replace("-", "", StringComparison.Ordinal))
            .Where(spellings => spellings.Count() > 1).Select(spellings => string.Join(" / ", spellings)));

    [Theory]
    [InlineData("txpool")]
    [InlineData("mempool")]
    [InlineData("life")]
    [InlineData("epoch")]
    [InlineData("pinned")]
    [InlineData("restarts")]
    public void No_name_has_a_retired_synonym(string word) => Assert.DoesNotContain(Names, name => name.Split('-').Contains(word));

    [Fact]
    public void No_stream_is_followed_and_no_actor_follows()
    {
        var follows = Code.Where(member => member.Name.Contains("Follow", StringComparison.Ordinal)).ToList();

        Assert.DoesNotContain(follows, member => member is PropertyInfo { Name: "Follow" } flag && flag.PropertyType == typeof(bool));
        Assert.DoesNotContain(
            follows.Select(member => (member as Type ?? member.DeclaringType)?.Namespace),
            space => space?.Split('.') is [_, "Actors", ..] or [_, "Chain", not "Queries", ..]);
    }

    [Fact]
    public void A_number_for_a_time_in_a_proto_message_names_its_unit()
    {
        string[] times = ["at", "time", "timeout", "timestamp", "since", "until", "pause", "interval", "delay", "took", "ttl"];
        var numbers = Code.OfType<PropertyInfo>()
            .Where(p => p.PropertyType.IsPrimitive && typeof(IMessage).IsAssignableFrom(p.DeclaringType));

        Assert.DoesNotContain(numbers, number => times.Contains(KebabCase.Of(number.Name).Split('-')[^1]));
    }

    private static IEnumerable<Command> Tree(Command command) => command.Subcommands.SelectMany(Tree).Prepend(command);

    private static IEnumerable<string> Keys(HoconValue section) =>
        section.IsObject() ? section.GetObject().Items.SelectMany(item => Keys(item.Value).Prepend(item.Key)) : [];
}
