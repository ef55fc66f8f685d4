using Vivim.Extensions;

namespace Vivim.Tests.Architecture;

/// <summary>An enum that is cast to its twin in a .proto file has the same names under the same numbers.</summary>
public sealed class EnumParityTests
{
    private static readonly Dictionary<string, string> OtherNames =
        new() { ["LogLevel"] = "LogSeverity", ["WorkerHealth"] = "HealthStatus", ["DevicePermission"] = "Permission" };

    /// <summary>These count from 0 in the code, and their serializer adds 1.</summary>
    private static readonly Type[] Shifted = [typeof(MessagePriority), typeof(RequestFailure)];

    [Fact]
    public void Every_enum_of_a_proto_file_agrees_with_its_twin()
    {
        var enums = CompiledCode.Reflected().Where(type => type is { IsEnum: true, IsNested: false })
            .ToLookup(type => type.Namespace?.EndsWith(".V1", StringComparison.Ordinal) == true);
        var pairs = enums[true]
            .Join(enums[false], wire => OtherNames.GetValueOrDefault(wire.Name, wire.Name), own => own.Name, (wire, own) => (wire, own))
            .ToList();

        Assert.InRange(pairs.Count, 8, int.MaxValue);
        Assert.All(pairs, pair => Assert.Equal(Members(pair.own), Members(pair.wire), StringComparer.OrdinalIgnoreCase));

        static IEnumerable<string> Members(Type type) => Enum.GetValues(type).Cast<Enum>()
            .Select(value => $"{value} = {Convert.ToInt32(value) + (Shifted.Contains(type) ? 1 : 0)}")
            .Except(["Unspecified = 0", "Unknown = 0"]);
    }
}
