using System.Net.Sockets;
using Vivim.Faults.Processes;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Tor;

namespace Vivim.Tests.Transport.Tor;

/// <summary>The control protocol against a real daemon that has no network.</summary>
[SystemTest(SystemPart.Transports)]
public sealed class TorDaemonTests
{
    private const string Password = "pä\"ss word";

    /// <summary>
    /// Tor has taken the service, under the address that the node has derived, and only lacks a network.
    /// </summary>
    private const string Published = "Tor has not reached its network yet: see Tor's log";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData("cookie", "", Published)]
    [InlineData("none", "", Published)]
    [InlineData("password", Password, Published)]
    [InlineData("password", "", "Tor asks for its control password: set peers.tor.password-file")]
    [InlineData("password", "wrong", "Tor refuses AUTHENTICATE: 515 Authentication failed: Password did not match")]
    public async Task A_node_authenticates_as_Tor_asks_and_publishes_its_service(
        string method, string password, string outcome)
    {
        Need.Program("tor");
        var authentication = method switch
        {
            "cookie" => "CookieAuthentication 1",
            "password" =>
                $"HashedControlPassword {await SystemProgram.RunAsync(["tor", "--quiet", "--hash-password", Password])}",
            _ => "",
        };
        await using var tor = new TorDaemon(TorDaemon.Offline, authentication);
        await tor.Start();
        await using var lab = new ProgramLab { Tor = tor };

        var node = await lab.Start(
            settings => settings with { Tor = settings.Tor with { Socks = null, Password = password } }, Link.Tor);

        await Reports(lab, node, outcome);
    }

    [Fact]
    public async Task A_node_starts_without_Tor_names_the_dead_daemon_and_publishes_again_after_each_start()
    {
        Need.Program("tor");
        await using var tor = new TorDaemon(TorDaemon.Offline, "CookieAuthentication 1");
        await using var lab = new ProgramLab { Tor = tor };
        var target = new UnixDomainSocketEndPoint(tor.PathOf("target"));
        // As a killed node leaves it.
        await SystemProgram.RunAsync(
            ["python3", "-c", "import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])", $"{target}"]);
        var node = await lab.Start(
            settings => settings with { Tor = settings.Tor with { Socks = null, Target = target } }, Link.Tor);
        var dialer = await lab.Start(settings => settings with { Tor = tor.Settings with { Control = null } });

        var failure = await Assert.ThrowsAsync<DialException>(() => dialer.Connect(node));
        Assert.Equal(DialCause.Proxy, Assert.Single(failure.Failures).Cause);
        Assert.EndsWith(DescribeDead(tor.SocksPath, "socks"), failure.Message, StringComparison.Ordinal);
        for (var start = 0; start < 2; start++)
        {
            await Reports(lab, node, DescribeDead(tor.ControlPath, "control"));
            await tor.Start();
            await Reports(lab, node, Published);
            await tor.Kill();
        }

        Assert.Equal([new OnionKey(node.Key).Address], node.Transport.Addresses);
    }

    private static string DescribeDead(string socket, string setting) =>
        $"the Tor daemon does not answer at unix:{socket}: start it, or change peers.tor.{setting}";

    private static Task Reports(TransportLab lab, TestPeer node, string problem) => Eventually.ValueAsync(
        () =>
        {
            lab.ClockOf(node).Advance(Second);
            return node.Transports.All.OfType<TorTransport>().Single().Diagnose(default);
        },
        found => found?.StartsWith(problem, StringComparison.Ordinal) == true,
        found => $"the node reports: {found}");
}
