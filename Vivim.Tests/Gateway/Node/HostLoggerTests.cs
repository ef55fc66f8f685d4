using Vivim.Gateway.Node;

namespace Vivim.Tests.Gateway.Node;

public sealed class HostLoggerTests
{
    [Theory]
    [InlineData("[akka://vivim/user/ledger#12]", "/user/ledger")]
    [InlineData("akka.tcp://vivim@127.0.0.1:4053/system/sharding/pool/3/3", "/system/sharding/pool/3/3")]
    [InlineData("Cluster (akka://vivim)", null)]
    [InlineData("akka://vivim", null)]
    public void The_actors_path_is_read_from_the_source(string source, string? path) =>
        Assert.Equal(path, HostLogger.PathOf(source));
}
