using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Chain;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Health;
using Vivim.Gateway.Json;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Logging;
using Vivim.Gateway.Metrics;
using Vivim.Gateway.Node;
using Vivim.Gateway.Operations;
using Vivim.Gateway.Rpc;
using Vivim.Gateway.StatusPage;
using Vivim.Gateway.Telemetry;
using Vivim.Gateway.Web;
using Vivim.Gateway.Workers;
using Vivim.Protocol.Genesis;
using Vivim.Transport.Http;

namespace Vivim.Gateway;

/// <summary>The process: binds the ports, then starts the node, and runs until it is told to stop or the node cannot go on.</summary>
internal static class GatewayHost
{
    private const int Failed = 1;

    /// <summary>Where the command line looks for a node unless it is told another place.</summary>
    private const int DefaultGrpcPort = 8081;

    /// <summary>How long connections have to end at a stop; then they are broken.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(2);

    /// <summary>Runs a node.</summary>
    /// <returns>The exit code: 0 after a stop that was asked for, 1 when the node could not start or go on.</returns>
    public static async Task<int> Run(NodeSettings settings, IReadOnlyList<Wing> wings)
    {
        if (await Serve(settings, wings) is not { } fault) return 0;
        await NodeConsole.Fail(fault);
        return Failed;
    }

    /// <returns>Why the node could not start or go on; null after a stop that was asked for. The log has ended by then.</returns>
    private static async Task<string?> Serve(NodeSettings settings, IReadOnlyList<Wing> wings)
    {
        await using var app = Build(settings, wings);
        try
        {
            await app.StartAsync();
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return $"a port cannot be bound: {e.Message.TrimEnd('.')}: "
                + "stop what is using it, or start with other --http-port and --grpc-port";
        }

        var host = app.Services.GetRequiredService<NodeHost>();
        try
        {
            await host.Node.Start(app.Lifetime.ApplicationStopping);
            NodeSecrets.NotePlaces(settings, app.Logger);
            NodeFolder.NoteAddress(settings.Data, new Uri(app.Urls.Last()));
        }
        catch (OperationCanceledException) when (app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return host.Fault;
        }
        catch (StartException e)
        {
            await app.StopAsync(CancellationToken.None);
            return e.Message;
        }

        Greet(app, host.Node.Offers.Require<NetworkIdentity>().Genesis, settings, host.Node.Offers.Find<IBackups>());
        await app.WaitForShutdownAsync();
        await host.DisposeAsync();
        return host.Fault;
    }

    /// <summary>Makes the server and its <see cref="NodeHost"/>, and starts neither.</summary>
    internal static WebApplication Build(NodeSettings settings, IReadOnlyList<Wing> wings)
    {
        // An appsettings.json in the folder of the command could open other ports. The node's settings are in HOCON only.
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.Sources.Clear();
        builder.AddNodeLogging(settings);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.UseLimits(settings.Limits);
            kestrel.Listen(IPAddress.Parse(settings.Http.Host), settings.Http.Port, listen => listen.UseLimits(HttpProtocols.Http1));
            kestrel.Listen(IPAddress.Parse(settings.Grpc.Host), settings.Grpc.Port, listen => listen.UseLimits(HttpProtocols.Http2));
        });
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = StopLimit);
        builder.Services.AddSingleton(settings);
        builder.Services.AddSingleton(OffsetClock.Of(settings.ClockOffset));
        builder.Services.AddSingleton<IReadOnlyList<INodePart>>([.. wings.Select(wing => wing.Part)]);
        builder.Services.AddSingleton<NodeHost>();
        builder.Services.AddSingleton<IReadiness>(services => services.GetRequiredService<NodeHost>());
        builder.Services.AddSingleton(services => services.GetRequiredService<NodeHost>().Node.Offers).AddSingleton(typeof(Offered<>));
        builder.Services.AddSingleton(services => services.GetRequiredService<NodeHost>().Node.Meters);
        builder.AddLimits(settings.Limits);
        builder.Services.AddGrpc(grpc =>
            {
                grpc.MaxReceiveMessageSize = LimitPipeline.SmallMessageBytes;
                grpc.Interceptors.Add<ServerSentEvents>();
                grpc.Interceptors.Add<FailureInterceptor>();
                grpc.Interceptors.Add<MessageLimiter>();
                grpc.Interceptors.Add<LoggedAnswers>();
            })
            .AddJsonTranscoding()
            .AddServiceOptions<ChainService>(chain => chain.MaxReceiveMessageSize = settings.Limits.MaxMessageBytes)
            .AddServiceOptions<WorkersService>(workers => workers.MaxReceiveMessageSize = settings.Limits.MaxMessageBytes);
        foreach (var wing in wings) wing.Configure?.Invoke(builder.Services);
        builder.Services.AddJsonForms();
        builder.Services.KeepKnownFieldsOnly();
        builder.Services.AddSingleton<TokenGate>().AddSingleton<CallRates>().AddSingleton<CallerGate>().AddSingleton<OriginGate>();
        builder.Services.AddSingleton<SourceResolver>().AddCors().AddSingleton<CrossOrigin>();
        builder.Services.AddSingleton<PublicReader>();
        builder.Services.AddSingleton<OperatorStreams>().AddSingleton<LoggedAnswers>();
        builder.Services.AddSingleton<StatusAnswers>();
        builder.Services.AddGrpcReflection();
        builder.Services.AddGrpcHealthChecks().AddCheck<NodeHost>("node");
        // For those who watch grpc.health.v1; whoever asks is answered by the moment.
        builder.Services.Configure<HealthCheckPublisherOptions>(publisher =>
            (publisher.Delay, publisher.Period) = (HealthInterval, HealthInterval));
        builder.Services.AddNodeMetrics();
        builder.Services.AddCorrelation();
        builder.Services.AddTraces(settings);

        var app = builder.Build();
        Map(app, wings);
        return app;
    }

    /// <summary>What stands before every call, and everything that can be called.</summary>
    private static void Map(WebApplication app, IReadOnlyList<Wing> wings)
    {
        var gate = app.Services.GetRequiredService<CallerGate>();
        var crossOrigin = app.Services.GetRequiredService<CrossOrigin>();
        app.Use(app.Services.GetRequiredService<ConnectionLimiter>().NoteRequest);
        app.UseRouting();
        app.UseHttp2StreamRepair();
        app.UseCorrelation();
        app.Use(app.Services.GetRequiredService<SourceResolver>().Serve);
        app.Use(crossOrigin.Expose);
        // First, so that the limits and the errors treat gRPC-Web as gRPC.
        app.UseWhen(CallForm.IsGrpcWeb, web => web.Use(OriginGate.Guard).UseGrpcWeb(new GrpcWebOptions { DefaultEnabled = true }));
        app.UseLimits(EarlyRefusal.Write, gate);
        app.Use(crossOrigin.AnswerPreflight);
        app.Use(app.Services.GetRequiredService<OriginGate>().Serve);
        app.Use(gate.Serve);
        app.Use(PartCalls.Serve);
        app.Use(SitePages.ServeUnknownPath);
        app.UseReasons();
        app.UseKnownQueryFields();
        foreach (var wing in wings) wing.Map(app.CountAs(wing.Part.Declaration.Name, "api"));
        app.MapGrpcService<ClusterService>();
        app.MapGrpcService<SupervisionService>();
        app.MapGrpcService<LogsService>();
        app.MapGrpcService<WorkersService>();
        app.MapGrpcReflectionService();
        app.MapGrpcHealthChecksService();
        MapProbes(app);
        app.MapOpenApiFile();
        app.MapNodeMetrics(EarlyRefusal.Write);
        app.MapStatusPage();
        app.MapWebApp();
        app.MapSitePages();
    }

    private static void MapProbes(WebApplication app)
    {
        app.MapGet("/healthz", () => "ok").WithSummary("Answers 200 while the process runs.");
        var readiness = new HealthCheckOptions
        {
            ResponseWriter = (http, report) => http.Response.WriteAsync($"{report.Entries.Values.Single().Description}\n"),
        };
        app.MapHealthChecks("/readyz", readiness).WithSummary("Answers 200 if the node is ready, and otherwise 503 with the reasons.");
        app.MapGet("/servez", (NodeHost host) => host.ShouldServe
                ? Results.Text("ok")
                : Results.Text(string.Join('\n', host.Health.Problems), statusCode: StatusCodes.Status503ServiceUnavailable))
            .WithSummary("Answers 200 if a load balancer should send calls to this node, and otherwise 503 with the reasons.");
    }

    private static void Greet(WebApplication app, GenesisFile genesis, NodeSettings settings, IBackups? backups)
    {
        var addresses = app.Urls.ToList();
        if (settings.Logging.Json)
        {
            app.Logger.LogInformation(
                "the node of the chain {ChainId} is ready: HTTP {Http} gRPC {Grpc}", genesis.ChainId, addresses[0], addresses[1]);
            return;
        }

        var validators = genesis.Validators.Count == 1 ? "one validator" : $"{genesis.Validators.Count} validators";
        var makers = genesis.Work is null ? validators : "Proof of Work";
        // A checkout's launcher sets the variable.
        var vivim = Environment.GetEnvironmentVariable("_VIVIM_COMMAND") ?? "vivim";
        var export = settings.Grpc.Port == DefaultGrpcPort ? "" : $"\n  export VIVIM_NODE={addresses[1]}";
        var saved = backups is null ? "" : $"\nIts backups are in {backups.Directory}.";
        if (backups?.UncollectedCode is { } code) saved += $"\nThe code that opens their keys is in {code}: move it to another machine.";
        NodeConsole.Write($"""

            VIVIM node of the chain {genesis.ChainId} with {makers} is ready.
              HTTP  {addresses[0]}   the web app; health at /readyz, the API as JSON at /v1/status
              gRPC  {addresses[1]}
              data  {Path.GetFullPath(settings.Data)}{saved}

            It runs until Ctrl+C. Next, in another terminal:{export}
              {vivim} key new alice
              {vivim} id register --key alice
              {vivim} events

            """);
    }
}
