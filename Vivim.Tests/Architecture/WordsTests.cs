using System.CommandLine;
using System.CommandLine.Completions;
using System.Reflection;
using Google.Protobuf;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Architecture;

/// <summary>The command line agrees with the protos, and the protos name their units.</summary>
public sealed class WordsTests
{
    private static readonly Command[] Commands = [.. Tree(new VivimCommand(new KeyStore("unused"), TextWriter.Null, TextWriter.Null).Root)];

    /// <summary>The public types and their members, which include the code that the .proto files generate.</summary>
    private static readonly MemberInfo[] Code =
    [
        .. CompiledCode.Reflected().Where(type => type.IsVisible)
            .SelectMany(type => type.GetMembers().Where(member => member.DeclaringType == type).Append(type))
            .Where(member => member.Name.All(char.IsAsciiLetterOrDigit)),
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

    [Fact]
    public void A_number_for_a_time_in_a_proto_message_names_its_unit()
    {
        string[] times = ["at", "time", "timeout", "timestamp", "since", "until", "pause", "interval", "delay", "took", "ttl"];
        var numbers = Code.OfType<PropertyInfo>()
            .Where(p => p.PropertyType.IsPrimitive && typeof(IMessage).IsAssignableFrom(p.DeclaringType));

        Assert.DoesNotContain(numbers, number => times.Contains(KebabCase.Of(number.Name).Split('-')[^1]));
    }

    private static IEnumerable<Command> Tree(Command command) => command.Subcommands.SelectMany(Tree).Prepend(command);
}
