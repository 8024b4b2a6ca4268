using System.Runtime.CompilerServices;
using AkkaKv.Modules;

namespace AkkaKv.Tests.Support;

/// <summary>Many tests use a store without an engine, which would register the value types of modules.</summary>
internal static class ModuleTypeRegistration
{
    [ModuleInitializer]
    internal static void Register() => ModuleTypes.Register();
}
