using System.Collections;
using System.Globalization;
using System.Reflection;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Vivim.Actors.Disks;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Grants;
using Vivim.Agents.Health;
using Vivim.Agents.Moderation;
using Vivim.Agents.Reputation;
using Vivim.Agents.Wiring;
using Vivim.Chain.Governance.Workers;
using Vivim.Chain.Hosting;
using Vivim.Chain.Trust;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Node;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using Vivim.Social.Messaging;
using Vivim.Social.Replicas;
using Vivim.Social.Residents;
using Vivim.Social.WebPush.Subscriptions;
using Vivim.Tests.Protocol;
using Vivim.Transport;

namespace Vivim.Tests.Gateway.Configuration;

/// <summary>A wrong setting stops the node with one sentence that names the place, the key and what is allowed.</summary>
public sealed class SettingsTests : IDisposable
{
    private static readonly string Reference = TestSettings.ReferenceFile;
    private static readonly string Assembly = typeof(SettingsTests).Assembly.Location;

    private static readonly string Secret =
        PrivateFile.Write(Path.Combine(Directory.CreateTempSubdirectory("vivim-settings-").FullName, "secret"), "hidden");

    /// <summary>A second value for the settings that refuse the one of <see cref="Vary"/>.</summary>
    private static readonly Dictionary<string, string> Others = new()
    {
        ["genesis.tokens"] = "public",
        ["genesis.voting-time"] = "90s",
        ["genesis.timelock"] = "90s",
        ["genesis.voting-power"] = "stake",
        ["genesis.engine"] = "work",
        ["mining.min-peers"] = "2",
        ["testing.link-card-ports"] = "8000",
        ["mining.reward-key"] = $"{Examples.Bob.KeyDid}",
        ["genesis.parameters"] = "maxEvidenceAge=40",
        ["domains.resolvers"] = "127.0.0.1:5353",
        ["domains.recheck-interval"] = "90s",
        ["reputation.interval"] = "90s",
        ["governance.workers.accept"] = "assistant",
        ["agents.defaults.wakes-on"] = "mention",
        ["agents.defaults.behavior"] = "moderation",
        ["agents.defaults.level"] = "manual",
        ["agents.defaults.tools"] = "current_time",
        ["agents.defaults.critical-tools"] = "label_post",
        ["agents.defaults.capabilities"] = "sweep",
        ["agents.defaults.budget"] = "2.50",
        ["agents.defaults.approval-timeout"] = "1h",
        ["agents.network-health.behavior"] = "custom",
        ["agents.moderation.behavior"] = "custom",
        ["agents.moderation.level"] = "manual",
        ["agents.network-health.level"] = "manual",
        ["agents.defaults.autostart"] = "on",
        ["agents.network-health.autostart"] = "off",
        ["agents.moderation.autostart"] = "off",
        ["network-health.webhook"] = "https://example.org/hook",
        ["network-health.share-sightings"] = "off",
        ["agents.moderation.approval-timeout"] = "1h",
        ["agents.reputation.behavior"] = "custom",
        ["agents.reputation.approval-timeout"] = "1h",
        ["decision-log.archive-after"] = "1h",
        ["decision-log.keep"] = "400d",
        ["ai.max-item-bytes"] = "1MiB",
        ["ai.total-item-bytes"] = "1MiB",
        ["mcp.client-documents"] = "off",
        ["mcp.url"] = "https://vivim.example/mcp",
        ["mcp.approval-timeout"] = "1h",
        ["mcp.max-budget"] = "2.50",
        ["ai.off-peak.hours"] = "22-6",
        ["moderation.suspected"] = "off",
        ["moderation.classifiers"] = Repository.PathOf("Vivim.Agents", "Moderation", "Classifiers", "classifiers.json"),
        ["ai.embedding-model"] = Path.Combine(Vivim.Agents.Ai.Embeddings.EmbeddingModelFiles.BuiltIn.Folder, "."),
        ["ai.prices"] = Repository.PathOf("hocon", "prices.json"),
        ["ai.proxy.address"] = "socks5://proxy:1080",
        ["ai.proxy.password-file"] = Secret,
        ["chat.daily-budget"] = "2.50",
        ["chat.ai.provider"] = "openai",
        ["chat.ai.temperature"] = "0.5",
        ["chat.messages.max-attachments"] = "4",
        ["chat.threads.max-bytes"] = "1GiB",
        ["chat.tools.timeout"] = "1h",
        ["messages.keep"] = "30d",
        ["messages.keep-headers"] = "500d",
        ["messages.daily-notice-bytes"] = "1MiB",
        ["messages.daily-bytes"] = "1GiB",
        ["messages.daily-operator-bytes"] = "1GiB",
        ["messages.max-archive-bytes"] = "1GiB",
        ["sync.max-bytes"] = "1GiB",
        ["sync.total-bytes"] = "1GiB",
        ["storage.total-bytes"] = "1GiB",
        ["messages.total-bytes"] = "1GiB",
        ["chat.total-bytes"] = "1GiB",
        ["residents.policy"] = "closed",
        ["genesis.registration-work-bits"] = "8",
        ["web-push.services"] = "push.example",
        ["log-level"] = "DEBUG",
        ["http.host"] = "127.0.0.2",
        ["http.allowed-origins"] = "https://app.example",
        ["limits.trusted-proxies"] = "127.0.0.2, 10.0.0.0/8",
        ["public-url"] = "https://vivim.example",
        ["grpc.host"] = "127.0.0.2",
        ["pbm.host"] = "127.0.0.2",
        ["grpc.port"] = "2",
        ["operators"] = "did:key:z6MkeXATEjyXENzBXBxgC5EHk2JE5aqd7qMGGtDpLUH1e2Sj",
        ["cluster.bind-host"] = "0.0.0.0",
        ["cluster.seed-nodes"] = "node1:4053, node2:4053",
        ["cluster.home-of"] = "1, 2",
        ["cluster.tls.certificate"] = Reference,
        ["cluster.tls.key"] = Reference,
        ["cluster.tls.authority"] = Reference,
        ["peers.listen"] = "/ip4/0.0.0.0/tcp/4001",
        ["peers.announce"] = "/dns4/example.org/tcp/4001",
        ["peers.connect"] = "/ip4/192.0.2.1/tcp/4001/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA",
        ["peers.bootstrap"] = "/ip4/192.0.2.1/tcp/4001/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA",
        ["peers.relay.use"] = "/ip4/192.0.2.1/tcp/4001/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA",
        ["peers.transports"] = "websocket, tcp",
        ["peers.privacy"] = "tor-only",
        ["peers.trusted-proxies"] = "127.0.0.1, 10.0.0.0/8",
        ["peers.http3.proxy"] = "127.0.0.1:4004",
        ["peers.tor.socks"] = "[::1]:9050",
        ["peers.tor.control"] = "unix:/run/tor/control",
        ["peers.tor.password-file"] = Secret,
        ["peers.tor.target"] = "unix:/run/vivim/onion",
        ["peers.webrtc.ports"] = "50000-50255",
        ["ice.servers"] = "stun:example.org",
        ["ice.secret-file"] = Secret,
        ["ice.credential-lifetime"] = "1h",
        ["database.provider"] = "postgresql",
        ["database.password-file"] = Secret,
        ["database.tls.authority"] = Reference,
        ["logging.format"] = "json",
        ["telemetry.otlp.endpoint"] = "http://127.0.0.1:4317",
        ["telemetry.otlp.protocol"] = "http",
        ["workers.backup.verify"] = "chain",
        ["moderation.labelers"] = $"{new Person("labeler").Did}",
        ["moderation.terms"] = "free money",
        ["moderation.domains"] = "spam.example",
        ["reputation.seeds"] = $"{new Person("seed").Did}",
        ["workers.defaults.missed"] = "skip",
    };

    /// <summary>What a setting needs beside it to be possible, or to count.</summary>
    private static string Beside(string key) => key switch
    {
        "cluster.name" => "network = n\n cluster { port = 1, seed-nodes = \"a:1\" }\n database.provider = postgresql\n ",
        "cluster.insecure-bind" or "storage.replicas" => Beside("cluster.name") + "cluster.name = node1\n ",
        _ when key.StartsWith("cluster.tls", StringComparison.Ordinal) =>
            $"cluster.tls {{ certificate = \"{Assembly}\", key = \"{Assembly}\", authority = \"{Assembly}\" }}\n ",
        _ when key.StartsWith("database.", StringComparison.Ordinal) && key != "database.provider" => "database.provider = postgresql\n ",
        "peers.relay.max-reservations" or "peers.relay.max-circuits" or "peers.relay.circuit-bytes"
            or "peers.relay.circuit-time" =>
            "peers.relay.serve = true\n ",
        "genesis.finality-depth" or "genesis.subsidy" => "genesis.engine = work\n ",
        "ice.relay-only" => $"ice {{ servers = \"turn:example.org\", secret-file = \"{Secret}\" }}\n ",
        "peers.privacy" => "peers.tor.socks = \"127.0.0.1:9050\"\n ",
        "peers.tls.certificate" or "peers.tls.key" => "peers.tls { certificate = a, key = b }\n ",
        "ai.proxy.bypass" or "ai.proxy.user" or "ai.proxy.password-file" => "ai.proxy.address = \"http://proxy:3128\"\n ",
        "workers.backup.old-after" => "workers.backup { directory = backups, schedule = \"every 30s\" }\n ",
        "agents.defaults.behavior" or "agents.defaults.interval" or "agents.defaults.wakes-on" =>
            "agents.heir.weight = 1\n ",
        "block-maker.reap-deadline" => "consensus.timeout-propose = 4s\n ",
        _ when key.StartsWith("workers.backup.", StringComparison.Ordinal) && key != "workers.backup.directory" =>
            "workers.backup.directory = backups\n ",
        _ => "",
    };

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-settings-");
    private readonly Dictionary<string, string> environment = [];
    private readonly Dictionary<string, string> commandLine = [];

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public void Every_setting_of_the_reference_file_is_read()
    {
        var config = ConfigurationFactory.ParseString(File.ReadAllText(Reference)).GetConfig("vivim");

        Assert.All(Keys("", config.Root.GetObject()).Except(["insecure-bind", "testing.short-retention"]), key =>
        {
            var value = Others.GetValueOrDefault(key) ?? Vary(config.GetString(key));
            Assert.NotEqual(Describe(Read(Beside(key))), Describe(Read($"{Beside(key)}{key} = \"{value}\"")));
        });
        Assert.Equal("0.0.0.0", Read("insecure-bind = true, grpc.host = 0.0.0.0").Grpc.Host);
        Assert.Contains("Keep=00:00:30", Describe(Read("testing.short-retention = true, messages.keep = 30s")), StringComparison.Ordinal);

        static IEnumerable<string> Keys(string prefix, HoconObject node) =>
            node.Items.SelectMany(item =>
                item.Value.IsObject() ? Keys($"{prefix}{item.Key}.", item.Value.GetObject()) : [prefix + item.Key]);
    }

    [Theory]
    [InlineData("privacy = tor-only", "name Tor's SocksPort")]
    [InlineData("privacy = prefer-tor, tor.socks = \"127.0.0.1:1\", transports = tcp", "add tor to the transports")]
    [InlineData("privacy = tor-only, tor.socks = \"127.0.0.1:1\", listen = \"/ip4/127.0.0.1/tcp/1\"", "would reveal the node")]
    [InlineData("privacy = tor-only, tor.socks = \"127.0.0.1:1\", announce = \"/dns4/a/tcp/1\"", "only onion addresses")]
    [InlineData("listen = \"/ip4/0.0.0.0/tcp/1/wss\"", "need a certificate")]
    [InlineData("tls.certificate = peer.crt", "set both or neither")]
    [InlineData("listen = \"/ip4/127.0.0.1/tcp/1/http\"", "announce the proxy")]
    public void Settings_of_transports_that_contradict_each_other_are_refused(string peers, string remedy) =>
        Assert.Contains(remedy, Assert.Throws<SettingsException>(() => Read($"peers {{ {peers} }}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("ice.servers = \"example.org:3478\"", "URLs such as stun:example.org")]
    [InlineData("ice.servers = \"stun:example.org:70000\"", "URLs such as stun:example.org")]
    [InlineData("ice.servers = \"turns:example.org?transport=udp\"", "URLs such as stun:example.org")]
    [InlineData("ice.servers = \"turn:example.org\"", "needs its static-auth-secret")]
    [InlineData("ice { servers = \"stun:example.org\", relay-only = true }", "name a turn: server")]
    [InlineData("peers { listen = \"/webrtc\", transports = tcp }", "needs webrtc among the transports")]
    [InlineData("peers.webrtc.ports = 50000", "such as 50000-50255")]
    [InlineData("peers.webrtc.ports = \"50255-50000\"", "such as 50000-50255")]
    [InlineData("peers.listen = \"/ip4/0.0.0.0/udp/1/webrtc\"", "/ip4/0.0.0.0/tcp/4005/http/webrtc")]
    [InlineData("peers.listen = \"/ip4/0.0.0.0/tcp/1/tls/http/webrtc\"", "need a certificate")]
    public void A_wrong_setting_of_WebRTC_says_what_is_right(string setting, string remedy) =>
        Assert.Contains(
            remedy, Assert.Throws<SettingsException>(() => Read(setting)).Message, StringComparison.Ordinal);

    [Fact]
    public void Petabridge_Cmd_leaves_loopback_only_on_request_and_a_build_without_it_says_so()
    {
        Assert.Equal(new HostPort("127.0.0.1", 9110), Read(null).Pbm);
        Assert.Empty(Read(null).ListWarnings());
        Assert.Throws<SettingsException>(() => Read("pbm.host = \"0.0.0.0\""));

        var settings = Read("insecure-bind = true, pbm { host = \"0.0.0.0\", port = 9111 }");

        var akka = AkkaConfiguration.OfPetabridgeCmd(settings.Pbm);
        Assert.Equal("0.0.0.0", akka.GetString("petabridge.cmd.host"));
        Assert.Equal(9111, akka.GetInt("petabridge.cmd.port"));
        Assert.Contains("lacks Petabridge.Cmd", Assert.Single(settings.ListWarnings()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_of_worker_has_the_defaults_where_it_says_nothing_else()
    {
        environment["VIVIM_WORKERS_VALIDATOR_RETRY_ATTEMPTS"] = "9";
        var workers = ChainSettings.From(Read("workers { defaults.retry.attempts = 7, pool.retry.attempts = 8 }").Reader).ChainWorkers;

        Assert.Equal(
            [7, 8, 9], new[] { workers.BlockMaker, workers.Pool, workers.Validator }.Select(worker => worker.RetryPolicy.Attempts));
    }

    [Fact]
    public void Operators_are_separated_by_commas_and_perhaps_spaces()
    {
        string[] dids = ["did:key:z6MkeXATEjyXENzBXBxgC5EHk2JE5aqd7qMGGtDpLUH1e2Sj", Examples.Alice.KeyDid.ToString()];
        var operators = Read($"operators = \"{dids[0]} , {dids[1]}\"").Operators;
        Assert.All(dids, did => Assert.True(operators.Contains(Did.Parse(did))));
        Assert.False(operators.Contains(Examples.Bob.KeyDid));
        Assert.Equal(operators, Read($"operators = \"{dids[1]},{dids[0]}\"").Operators);
        Assert.Equal(Describe(Read(null)), Describe(Read("operators = \" \"")));
    }

    [Fact]
    public void A_variable_is_trimmed_also_where_a_file_refers_to_it()
    {
        environment["VIVIM_HTTP_PORT"] = "2 \r";
        environment["PORT"] = " 3 ";

        var settings = Read("grpc.port = ${PORT}");

        Assert.Equal(2, settings.Http.Port);
        Assert.Equal(3, settings.Grpc.Port);
    }

    [Theory]
    [InlineData("VIVIM_WORKERS_BACKUP_DIRECTORY")]
    [InlineData("VIVIM_DATABASE_PASSWORD")]
    [InlineData("FOLDER")]
    public void A_variable_in_quotes_is_refused_by_name(string name)
    {
        environment[name] = "\"/backups\"";

        var refusal = Assert.Throws<SettingsException>(() => Read("data = ${?FOLDER}"));

        Assert.Contains($"{name} has quotes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_file_is_overridden_by_the_environment_and_that_by_the_command_line()
    {
        const string file = "grpc.port = 1, http.port = 1";
        environment["VIVIM_GRPC_PORT"] = environment["VIVIM_HTTP_PORT"] = "2";
        environment["VIVIM_BLOCK_MAKER_REAP_DEADLINE"] = "20ms";
        commandLine["http.port"] = "3";
        var settings = Read(file);
        Assert.Equal((2, 3, TimeSpan.FromMilliseconds(20)),
            (settings.Grpc.Port, settings.Http.Port, ChainSettings.From(settings.Reader).ReapDeadline));
    }

    [Theory]
    [InlineData("grpc.port", "many", "a whole number from 0 to 65535")]
    [InlineData("grpc.port", "65536", "a whole number from 0 to 65535")]
    [InlineData("grpc.port", "-1", "a whole number from 0 to 65535")]
    [InlineData("grpc.port", "8.5", "a whole number from 0 to 65535")]
    [InlineData("limits.max-message-bytes", "99999999999999999999", "a whole number from 65536 to 67108864")]
    [InlineData("workers.gc.schedule", "daily", "'every 30s' (ms, s, m, h), or 'cron MINUTE HOUR DAY MONTH WEEKDAY' in UTC")]
    [InlineData("workers.gc.schedule", "cron 61 * * * *", "'every 30s' (ms, s, m, h), or 'cron MINUTE HOUR DAY MONTH WEEKDAY' in UTC")]
    [InlineData("workers.gc.missed", "never", "run-once, skip")]
    [InlineData("workers.gc.priority", "11", "a whole number from 1 to 10")]
    [InlineData("workers.gc.retry.longest-pause", "1ms", "a duration from 10ms to 86400s")]
    [InlineData("workers.gc.schedule", "cron 0 0 31 2 *", "times that come: these never do")]
    [InlineData("pool.batch-delay", "5", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "5m", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "0ms", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "1001ms", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "-1s", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "NaNs", "a duration from 1ms to 1s")]
    [InlineData("pool.batch-delay", "1e300s", "a duration from 1ms to 1s")]
    [InlineData("log-level", "LOUD", "DEBUG, INFO, WARNING, ERROR")]
    [InlineData("logging.format", "xml", "text, json")]
    [InlineData("telemetry.otlp.endpoint", "collector:4317", "an address such as http://127.0.0.1:4317, or nothing")]
    [InlineData("telemetry.trace-one-in", "0", "a whole number from 1 to 1000000")]
    [InlineData("insecure-bind", "perhaps", "true or false")]
    [InlineData("http.host", "localhost", "an IP address")]
    [InlineData("cluster.seed-nodes", "node1", "host:port, separated by commas")]
    [InlineData("cluster.seed-nodes", "node1:0", "host:port, separated by commas")]
    [InlineData("cluster.home-of", "0", "numbers of validators from 1 to 100")]
    [InlineData("cluster.tls.key", "nowhere.pem", "a PEM file that can be read")]
    [InlineData("peers.listen", "0.0.0.0:4001", "IP addresses with a port, such as /ip4/0.0.0.0/tcp/4001")]
    [InlineData("peers.transports", "tcp, smoke", "one or more of tcp, websocket, http3, tor")]
    [InlineData("peers.trusted-proxies", "8080", "IP addresses or networks")]
    [InlineData("peers.http3.proxy", "4004", "an IP address with a port")]
    [InlineData("peers.tor.socks", "localhost:9050", "an IP address with a port")]
    [InlineData("peers.tor.control", "9051", "an IP address with a port")]
    [InlineData("peers.tor.target", "0.0.0.0:4005", "a loopback address with a port")]
    [InlineData("peers.bootstrap", "/dns4/example.org/tcp/4001", "addresses that end in /p2p/ID")]
    [InlineData("peers.relay.use", "example.org:4001", "the relays' own addresses")]
    [InlineData("peers.connect", "/ip4/192.0.2.1/tcp/4001", "addresses that end in /p2p/ID")]
    [InlineData("database.provider", "mysql", "sqlite, postgresql")]
    [InlineData("operators", "alice", "did:keys (Ed25519), separated by commas, or nothing")]
    [InlineData(
        "operators", "did:key:z6MkeXATEjyXENzBXBxgC5EHk2JE5aqd7qMGGtDpLUH1e2Sj,", "did:keys (Ed25519), separated by commas, or nothing")]
    [InlineData(
        "operators",
        "did:vivim:bpp6suznxqtjh3t5evbiqh7viox333sltwgdkx4gpcjx2xh3kk3nxa",
        "did:keys (Ed25519), separated by commas, or nothing")]
    [InlineData("http.host", "0.0.0.0", "a loopback address; set vivim.insecure-bind = true")]
    public void A_value_that_is_not_possible_is_refused_with_its_place_and_what_is_allowed(string key, string value, string allowed)
    {
        var problem = Assert.Throws<SettingsException>(() => Read($"{key} = \"{value}\"")).Message;
        Assert.StartsWith($"{OperatorFile}: vivim.{key} = \"{value}\" is not possible; allowed: {allowed}", problem);

        environment["VIVIM_" + key.ToUpperInvariant().Replace('.', '_').Replace('-', '_')] = value;
        Assert.StartsWith("the environment variable VIVIM_", Assert.Throws<SettingsException>(() => Read(null)).Message);
        commandLine[key] = value;
        Assert.StartsWith("the command line: ", Assert.Throws<SettingsException>(() => Read(null)).Message);
    }

    [Theory]
    [InlineData("data = [1, 2]", "vivim.data")]
    [InlineData("grpc.port = [1]", "vivim.grpc.port")]
    [InlineData("grpc = 8081", "vivim.grpc")]
    [InlineData("data { folder = here }", "vivim.data.folder")]
    public void A_value_of_another_kind_is_refused_with_its_key(string file, string key)
    {
        var problem = Assert.Throws<SettingsException>(() => Read(file)).Message;
        Assert.StartsWith(OperatorFile, problem);
        Assert.Contains(key, problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("colour = blue", "vivim.colour", "grpc")]
    [InlineData("grpc.prot = 1", "vivim.grpc.prot", "port")]
    [InlineData("grpc.tls.key = 1", "vivim.grpc.tls.key", "port")]
    public void An_unknown_key_is_refused_with_its_neighbours(string file, string key, string neighbour)
    {
        var problem = Assert.Throws<SettingsException>(() => Read(file)).Message;
        Assert.StartsWith($"{OperatorFile}: the key {key} is unknown; allowed here: ", problem);
        Assert.Contains(neighbour, problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("network = n, cluster { port = 1, seed-nodes = \"a:1\" }", "database.provider", "postgresql")]
    [InlineData("cluster { port = 1, seed-nodes = \"a:1\" }\ndatabase.provider = postgresql", "network", "`init`")]
    [InlineData("network = n, cluster.seed-nodes = \"a:1\", database.provider = postgresql", "cluster.port", "a port from 1")]
    [InlineData("network = n, cluster.port = 1, database.provider = postgresql", "cluster.seed-nodes", "at least one node")]
    [InlineData("cluster { insecure-bind = true, tls { certificate = c } }", "cluster.insecure-bind", "as cluster.tls is set")]
    public void A_name_in_a_cluster_needs_what_makes_one(string file, string key, string allowed)
    {
        var problem = Assert.Throws<SettingsException>(() => Read($"cluster.name = node1\n{file}")).Message;
        Assert.Contains($"vivim.{key} = ", problem, StringComparison.Ordinal);
        Assert.Contains(allowed, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_password_comes_from_a_file_or_the_environment_and_shows_nowhere()
    {
        var file = Path.Combine(folder.FullName, "password");
        PrivateFile.Write(file, "hidden\n");
        environment["VIVIM_DATABASE_PASSWORD"] = "other";
        var fromFile = (DatabaseSettings.PostgreSql)Read($"database {{ provider = postgresql, password-file = \"{file}\" }}").Database;
        Assert.Equal("hidden", fromFile.Password);
        Assert.Equal("other", ((DatabaseSettings.PostgreSql)Read("database.provider = postgresql").Database).Password);
        Assert.DoesNotContain("hidden", fromFile.ToString(), StringComparison.Ordinal);
        Assert.Contains(
            "vivim.database.password-file",
            Assert.Throws<SettingsException>(() => Read("database { provider = postgresql, password-file = nowhere }")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_that_others_can_read_is_refused_with_what_to_do()
    {
        Need.Linux();
        var file = PrivateFile.Write(Path.Combine(folder.FullName, "exposed"), "hidden");
        PrivateFile.SetMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        var problem =
            Assert.Throws<SettingsException>(() => Read($"database {{ provider = postgresql, password-file = \"{file}\" }}")).Message;
        Assert.Contains($"chmod 600 {file}", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_and_secrets_are_read_from_regular_files_only_and_up_to_a_limit()
    {
        Need.Linux();
        var pipe = NamedPipe.Create(Path.Combine(folder.FullName, "pipe"));
        using (var large = new FileStream(Path.Combine(folder.FullName, "large"), FileMode.CreateNew)) large.SetLength(2 << 20);
        foreach (var (file, why) in (IEnumerable<(string, string)>)
        [
            ("/dev/zero", "a device"), (pipe, "a pipe"), (folder.FullName, "a folder"),
            (Path.Combine(folder.FullName, "large"), "more than 1048576 bytes"),
        ])
        {
            var refused = await Task
                .Run(() => Assert.Throws<SettingsException>(() => new SettingsReader(Reference, file, environment, commandLine)))
                .WaitAsync(TimeSpan.FromSeconds(60));
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        }

        var secret = await Task
            .Run(() => Assert.Throws<SettingsException>(() => Read($"database {{ provider = postgresql, password-file = \"{pipe}\" }}")))
            .WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Contains("a pipe", secret.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("vivim { grpc { port = 1 } data x }")]
    [InlineData("akka { }")]
    [InlineData("vivim = 5")]
    public void A_file_that_is_no_settings_file_is_refused_by_name(string content)
    {
        File.WriteAllText(OperatorFile, content);
        Assert.StartsWith(
            OperatorFile,
            Assert.Throws<SettingsException>(() => new SettingsReader(Reference, OperatorFile, environment, commandLine)).Message);
        Assert.StartsWith(
            "nowhere.conf",
            Assert.Throws<SettingsException>(() => new SettingsReader(Reference, "nowhere.conf", environment, commandLine)).Message);
    }

    /// <summary>Derives another value of the same type: a switch, a schedule, a number with its unit, or a text.</summary>
    private static string Vary(string value)
    {
        if (bool.TryParse(value, out var isOn)) return isOn ? "false" : "true";
        if (value.Split(' ') is ["cron" or "every", ..]) return "every 7m";
        var digits = value.TrimEnd('m', 's');
        if (!long.TryParse(digits, out var number)) return "other";
        return $"{(number > 1 ? number - 1 : number + 1)}{value[digits.Length..]}";
    }

    /// <summary>A value with all its parts, as text: equality of records would take lists for equal only where they are the same.</summary>
    private static string Describe(object? value) => value switch
    {
        null => "null",
        string text => text,
        SettingsReader reader => Describe(ChainSettings.From(reader)) + Describe(ContentSettings.From(reader))
            + Describe(ResidentSettings.From(reader)) + Describe(PushService.ReadAll(reader))
            + Describe(ModerationSettings.From(reader)) + Describe(ReputationSettings.From(reader))
            + Describe(AgentsSettings.From(reader, Vivim.Gateway.Wing.BuiltInExtensions)) + Describe(HealthSettings.From(reader))
            + Describe(GrantSettings.From(reader)) + Describe(MessageSettings.From(reader))
            + Describe(ReplicaSettings.From(reader)) + Describe(DiskReserve.ReadMinFreeBytes(reader))
            + Describe(ChatSettings.From(reader)) + Describe(GovernanceSettings.From(reader)) + Describe(TrustSettings.From(reader))
            + Describe(FeedSettings.From(reader)) + Describe(PeerSettings.From(reader)) + Describe(AiSettings.From(reader))
            + Describe(LinkCardSettings.From(reader)) + Describe(new WorkerSection(reader, "pinmanager").ReadConfig())
            + reader.Text("extensions.folder"),
        IEnumerable list => $"[{string.Join(", ", list.Cast<object?>().Select(Describe))}]",
        _ when value.GetType().GetMethod("<Clone>$") is not null =>
            value.GetType().Name + "(" + string.Join(", ", value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Select(p => $"{p.Name}={Describe(p.GetValue(value))}")) + ")",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private string OperatorFile => Path.Combine(folder.FullName, "own.conf");

    private NodeSettings Read(string? content)
    {
        if (content is not null) File.WriteAllText(OperatorFile, $"vivim {{ {content} }}");
        return NodeSettings.From(new SettingsReader(
            Reference, content is null ? null : OperatorFile, environment, commandLine), TestSettings.Parts);
    }
}
