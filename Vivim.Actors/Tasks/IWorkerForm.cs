namespace Vivim.Actors.Tasks;

/// <summary>What <see cref="WorkerSerializer"/> has a form for.</summary>
public interface IWorkerForm;
