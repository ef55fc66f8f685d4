using Vivim.Faults.Processes;

namespace Vivim.Tests.Protocol;

/// <summary>The .proto files, as a developer in another language gets them.</summary>
[SystemTest(SystemPart.Clients)]
public sealed class ProtoFileTests
{
    [Fact]
    public async Task The_systems_protoc_compiles_them_with_nothing_but_their_own_folder()
    {
        Assert.SkipUnless(HasProtoc(), "it needs the program protoc, with its own .proto files");
        using var output = new TemporaryFolder();
        var root = Repository.PathOf("Vivim.Protocol", "protos");
        var files = Directory.GetFiles(root, "*.proto", SearchOption.AllDirectories);

        await SystemProgram.RunAsync(["protoc", "--fatal_warnings", "-I", root, $"--python_out={output.PathOf("")}", .. files]);

        Assert.Equal(files.Length, Directory.GetFiles(output.PathOf(""), "*_pb2.py", SearchOption.AllDirectories).Length);
    }

    private static bool HasProtoc() => SystemProgram.Find("protoc") is { } protoc
        && Directory.Exists(Path.Combine(Path.GetDirectoryName(protoc)!, "..", "include", "google", "protobuf"));
}
